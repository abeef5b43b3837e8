name: mapped
workload: { workflow: mapped.jsonl, columns: mapped.columns }
