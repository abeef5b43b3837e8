name: migrations
question: how often do two agents both create migration 267?
about: >
  Twelve features, three of which add a database migration. Each of the three reads the highest migration number when
  it starts and writes the next one when it ends. No test notices a duplicate.
metric: all_right
workload:
  tasks:
    - { id: add-users-table, writes: [migration-number] }
    - { id: add-orders-table, writes: [migration-number] }
    - { id: add-email-index, writes: [migration-number] }
    - { id: login }
    - { id: logout }
    - { id: search }
    - { id: cart }
    - { id: checkout }
    - { id: profile }
    - { id: export }
    - { id: emails }
    - { id: docs }
team:
  profile: { base: plain, latency: "lognormal(mean=10m, cv=0.5)", detection: 0 }
architecture: { self_claim: { pick: random } }
sweep:
  consistency: [last_writer_wins, lock]
  agents: [2, 4]
replications: 400
