# Stony Brook, distributed systems, 2025, third project: the built-in bank.
bank: {clusters: 3, nodes_per_cluster: 3, items: 9000, initial_balance: 10}
sets: fresh
