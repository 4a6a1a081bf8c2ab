# Stony Brook, distributed systems, 2024, fourth project: Byzantine nodes.
bank: {clusters: 3, nodes_per_cluster: 4, items: 3000, initial_balance: 10}
sets: kept
columns: [set, commands, live, contacts, byzantine]
