name: liars
question: can one liar split a vote?
about: >
  Three agents vote on two plans. The last one tells each of the others what it wants to hear.
workload:
  tasks:
    - { id: build, size: 200 tokens }
team:
  members:
    - { count: 2, profile: plain }
    - { profile: { base: plain, equivocation: 1 } }
architecture: { split_vote: { quorum: 3 } }
network: { delay: "exponential(mean=200ms)", order: none, delivery: at_most_once }
diagnosis: { runs: 0 } # the question is safety, not speed
seed: 42
