bank: {clusters: 1, items: 100}
stuck_after: 5s
