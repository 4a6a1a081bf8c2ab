# Stony Brook, distributed systems, 2024, first project: every node has one client.
bank: {clusters: 1, nodes_per_cluster: 5, initial_balance: 100}
item_names: S1-S5
sets: kept
# Rules: a server needs consensus only if its client lacks the money.
lock_aborts: false
execution: local
