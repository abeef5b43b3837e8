name: "plan"
about: "4 open tasks (Markdown); dependencies as stated"
workload:
  pace: coding-agent
  tasks:
    - { id: "schema", time: 8m, writes: ["db.sql"] }  # Design the tables in db.sql
    - { id: "api", time: 12m, depends_on: ["schema"], writes: ["api.ts", "routes.ts"] }  # Serve them in api.ts, routes.ts
    - { id: "login", time: 10m, depends_on: ["schema"], writes: ["auth.ts", "routes.ts"] }  # Add a login in auth.ts, routes.ts
    - { id: "page", time: 6m, depends_on: ["schema"], writes: ["page.tsx"] }  # Draw the page in page.tsx
order: critical_path_first
architecture: worktrees
team:
  agents: 2
  profile: coding-agent
prices: { input: 2, cache_write: 4, cached_input: 0.2, output: 10 }  # claude-sonnet-5 at API list prices of 2027-01-04
sweep:
  architecture: [worktrees, subagents, teammates]
  agents: [1, 2, 3]
replications: 20
seed: 1
