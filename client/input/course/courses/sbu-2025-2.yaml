# Stony Brook, distributed systems, 2025, second project: Byzantine nodes.
bank: {clusters: 1, nodes_per_cluster: 7, initial_balance: 10}
item_names: A-J
sets: fresh
columns: [set, commands, live, byzantine]
