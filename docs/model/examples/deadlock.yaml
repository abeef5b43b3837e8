workload:
  tasks:
    - { id: api, writes: [schema, routes] }
    - { id: client, writes: [routes, schema] }
team: { agents: 2, profile: { latency: 60s } }
architecture: { preassigned: { deal: round_robin } }
consistency: { lock: { acquire: as_listed } }
