workload:
  workflow: [{ role: writer, time: 4s }]
  requests: { interarrival: 1s }
