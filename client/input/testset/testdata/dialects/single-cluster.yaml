clusters: [{id: c1, nodes: [n1, n2, n3, n4, n5], first_item: 1, last_item: 11}]
initial_balance: 10
item_names: {A: 1, B: 2, C: 3, D: 4, E: 5, F: 6, G: 7, H: 8, I: 9, J: 10, a: 11}
