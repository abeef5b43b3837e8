workload: { tasks: [{ id: schema }, { id: docs }] }
team: { agents: 2, profile: { latency: 10s } }
failure:
  crashes: [{ agent: 0, at: 5s, recovery: never }]
  detector: { heartbeat: 10s, timeout: 30s }
  reassign: true
