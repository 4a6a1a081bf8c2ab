package transcript

import (
	"cmp"
	"strconv"
	"strings"

	"paxbank/internal/lazy/regexp"

	"paxbank/client/input/testset"
	"paxbank/internal/topology"
)

// Placeholders has the values of placeholders, by their names without braces.
type Placeholders map[string]string

var placeholder = regexp.MustCompile(`\{([a-z_]+)([+-][0-9]{1,6})?\}`)

// Fill replaces the placeholders of a text. Numbers take an offset, as in {number-1}.
func (p Placeholders) Fill(text string) string {
	return placeholder.ReplaceAllStringFunc(text, func(all string) string {
		m := placeholder.FindStringSubmatch(all)
		value, known := p.value(m[1])
		if known && m[2] == "" {
			return value
		}
		number, err := strconv.Atoi(value)
		if err != nil {
			return all
		}
		offset, _ := strconv.Atoi(m[2])
		return strconv.Itoa(number + offset)
	})
}

// In returns the values of the placeholders in a text, by their spelling there.
func (p Placeholders) In(text string) map[string]string {
	values := map[string]string{}
	for _, place := range placeholder.FindAllString(text, -1) {
		if value := p.Fill(place); value != place {
			values[place] = value
		}
	}
	return values
}

// serverPlaceholders are those that the command of a server may have.
var serverPlaceholders = []string{"node", "number", "port", "cluster", "member", "members", "ports", "first_item", "last_item", "items", "testset"}

// OfNode returns the placeholders that describe a node, except for its items. They also know how the program spells an
// item that is added to them.
func (c *Console) OfNode(t *topology.Topology, id string) Placeholders {
	p, position := Placeholders{}, 0
	for k, cluster := range t.Clusters {
		var members, ports []string
		for i, n := range cluster.Nodes {
			number := cmp.Or(testset.NodeNumber(n.ID), position+1)
			members, ports = append(members, strconv.Itoa(number)), append(ports, strconv.Itoa(c.Port(position)))
			position++
			if n.ID == id {
				p = Placeholders{"node": id, "number": members[i], "port": ports[i], "cluster": strconv.Itoa(k + 1), "member": strconv.Itoa(i + 1)}
			}
		}
		if len(p) > 0 {
			p["members"], p["ports"] = strings.Join(members, ","), strings.Join(ports, ",")
			break
		}
	}
	for item, name := range printedNames(c.accounts, t) {
		p[accountKey(t.ItemName(item))] = name
	}
	return p
}
