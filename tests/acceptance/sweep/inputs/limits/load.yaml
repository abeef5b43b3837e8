workload:
  workflow: [{ role: writer, time: 4s, input: 1000, output: 100 }]
  requests: { interarrival: 1s }
