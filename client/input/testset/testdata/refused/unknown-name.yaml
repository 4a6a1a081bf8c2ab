clusters: [{id: c1, nodes: [n1, n2, n3], first_item: 1, last_item: 10}]
item_names: {A: 1, B: 2}
