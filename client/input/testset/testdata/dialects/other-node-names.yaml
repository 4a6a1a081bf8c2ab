clusters: [{id: c1, nodes: [server_1, server_2, server_3], first_item: 1, last_item: 9}]
