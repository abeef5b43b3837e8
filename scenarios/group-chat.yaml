# Question: what does another speaker in a group chat cost?
name: group-chat
question: what does another speaker in a group chat cost?
about: >
  Speakers take turns for two rounds, and each reads all earlier turns. Time grows in proportion to the speakers, and
  input tokens with their square. The times and tokens are assumed.
workload:
  workflow:
    - { role: speaker, per: speaker, time: "lognormal(mean=6s, cv=0.4)", input: 600, output: 300 }
    - { role: speaker, per: speaker, time: "lognormal(mean=6s, cv=0.4)", input: 600, output: 300 }
    - { role: summary, time: "lognormal(mean=8s, cv=0.3)", input: 300, output: 400 }
  speakers: 4
prices: { input: 3, output: 15 }
sweep:
  workload.speakers: [2, 4, 8, 16]
