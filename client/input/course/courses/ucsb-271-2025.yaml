# Santa Barbara, CS 271, 2025: rows of (sender, receiver, amount), without set numbers.
bank: {clusters: 3, nodes_per_cluster: 3, items: 3000, initial_balance: 10}
sets: one
