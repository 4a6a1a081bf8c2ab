# Stony Brook, distributed systems, 2024, third project: nodes S1 to S9, with contact nodes.
bank: {clusters: 3, nodes_per_cluster: 3, items: 3000, initial_balance: 10}
sets: kept
columns: [set, commands, live, contacts]
