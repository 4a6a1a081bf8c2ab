# Stony Brook, distributed systems, 2025, first project: ten clients, one cluster.
bank: {clusters: 1, nodes_per_cluster: 5, initial_balance: 10}
item_names: A-J
sets: kept
# Rules: one log without locks, and clients that retry until they are answered.
lock_aborts: false
late_commits: true
