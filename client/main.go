// Command client, installed as paxbank, tests and grades distributed banks. Its commands are in
// client/cli, and docs/reference/cli.md describes them.
package main

import "paxbank/client/cli"

func main() { cli.Main() }
