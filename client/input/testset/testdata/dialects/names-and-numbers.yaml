clusters: [{id: c1, nodes: [n1], first_item: 1, last_item: 9}]
item_names: {A: 1, Émile: 3}
