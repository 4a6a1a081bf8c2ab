// Command client, installed as paxbank, tests and grades distributed banks. Its commands are in
// client/internal/cli, and docs/reference/cli.md describes them.
package main

import "paxbank/client/internal/cli"

func main() { cli.Main() }
