package pinning

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/clusterid"
	"github.com/tenet-go/tenet/internal/datadir"
	"github.com/tenet-go/tenet/machine"
)

// numbered returns the report of a node whose initial members are 1 to 3. directories
// has a letter for each node from 1 on, or "-" if the node does not know that one.
func numbered(node machine.NodeID, directories string) Report {
	r := Report{Node: node, Initial: []machine.NodeID{1, 2, 3}, Directories: map[machine.NodeID]string{}}
	for i, letter := range strings.Split(directories, "") {
		if letter != "-" {
			r.Directories[machine.NodeID(i+1)] = letter
		}
	}
	return r
}

// alone returns the report of a cluster that has begun with one node.
func alone(node machine.NodeID, directory, origin string) Report {
	return Report{Node: node, Origin: origin, Initial: []machine.NodeID{node}, Directories: map[machine.NodeID]string{node: directory}}
}

// found returns a poll of a client whose members are at p, q and r. The strings have a
// letter for each address.
func found(given string, at map[string]Report) Poll {
	p := Poll{Given: strings.Split(given, ""), Members: []string{"p", "q", "r"}, Reports: map[string]Report{}}
	for addresses, r := range at {
		for address := range strings.SplitSeq(addresses, "") {
			p.Reports[address] = r
		}
	}
	return p
}

func TestDecide(t *testing.T) {
	type at = map[string]Report
	var (
		own       = numbered(1, "abc")
		other     = numbered(1, "xyz")
		empty     = numbered(1, "x")
		restored  = alone(1, "x", "backup")
		recovered = alone(2, "b", datadir.RecoveredOrigin("", "random"))
		unrelated = alone(2, "y", datadir.RecoveredOrigin("", "random"))
	)
	withID := func(r Report, id string) Report {
		r.ClusterID = id
		return r
	}
	created := withID(own, clusterid.ForInit(own.Directories))
	agreed := withID(own, clusterid.ForData("", own.Directories))

	for name, test := range map[string]struct {
		own  *Report
		node Report
		poll Poll
		want Verdict
	}{
		"a member":                           {own: &own, node: numbered(2, "-b"), want: Stay},
		"a node that has joined":             {own: &own, node: numbered(6, "abcdef"), want: Stay},
		"a second directory":                 {own: &own, node: numbered(1, "xbc"), want: Stay},
		"a founder that started apart":       {own: new(numbered(1, "a")), node: numbered(2, "-bc"), want: Stay},
		"an unknown founder, after a quorum": {own: new(numbered(1, "ab")), node: numbered(3, "--z"), want: Refuse},
		"other founders":                     {own: new(numbered(1, "a")), node: alone(7, "x", ""), want: Refuse},
		"a stranger that has met one member": {own: &own, node: numbered(3, "ayz"), want: Refuse},

		"the same ID":               {own: &created, node: withID(numbered(9, "--------i"), created.ClusterID), want: Stay},
		"another ID":                {own: &created, node: withID(own, clusterid.ForInit(other.Directories)), want: Refuse},
		"no ID, after an init":      {own: &created, node: own, want: Refuse},
		"an init, after no ID":      {own: new(numbered(1, "a")), node: withID(numbered(2, "-yz"), created.ClusterID), want: Refuse},
		"an ID that is agreed on":   {own: &own, node: agreed, want: Stay},
		"a member that lacks it":    {own: &agreed, node: own, want: Stay},
		"a stranger that lacks one": {own: &agreed, node: other, want: Refuse},

		"a stranger at one address":         {&own, other, found("pqr", at{"r": other}), Refuse},
		"at the only given member":          {&own, other, found("p", at{"p": other}), Refuse},
		"at one of two given":               {&own, other, found("st", at{"s": other}), Refuse},
		"at most, while the own one runs":   {&own, other, found("pqr", at{"pq": other, "r": own}), Refuse},
		"two strangers":                     {&own, other, found("pqr", at{"p": other, "q": numbered(1, "uvw")}), Refuse},
		"an empty disk behind a balancer":   {&own, empty, found("s", at{"s": empty}), Refuse},
		"created again at the members":      {&own, other, found("p", at{"pq": other}), Replaced},
		"created again at the given":        {&own, other, found("stu", at{"st": other}), Replaced},
		"a stranger behind a balancer":      {&own, other, found("s", at{"s": other}), Refuse},
		"restored at most addresses":        {&own, restored, found("pqr", at{"pq": restored}), Replaced},
		"restored at one address":           {&own, restored, found("pqr", at{"p": restored}), Refuse},
		"recovered from one member":         {&own, recovered, found("pqr", at{"q": recovered}), Replaced},
		"recovered, while the own one runs": {&own, recovered, found("pqr", at{"q": recovered, "r": own}), Refuse},
		"recovered from a stranger":         {&own, unrelated, found("pqr", at{"q": unrelated}), Refuse},

		"first: the only response":          {nil, own, found("pqr", at{"p": own}), Stay},
		"first: the majority":               {nil, own, found("pqr", at{"p": other, "qr": own}), Stay},
		"first: the minority":               {nil, other, found("pqr", at{"p": other, "qr": own}), Refuse},
		"first: a tie":                      {nil, own, found("pqr", at{"p": other, "q": own}), Refuse},
		"first: beside an empty disk":       {nil, own, found("pqr", at{"p": empty, "q": own}), Stay},
		"first: recovered, with a leftover": {nil, recovered, found("pqr", at{"p": own, "q": recovered}), Stay},
		"first: that leftover":              {nil, own, found("pqr", at{"p": own, "q": recovered}), Refuse},
	} {
		t.Run(name, func(t *testing.T) { require.Equal(t, test.want, Decide(test.own, test.node, test.poll)) })
	}
}

func TestAClientCollectsDirectories(t *testing.T) {
	own := numbered(1, "abc")
	require.Equal(t, numbered(4, "abcd"), own.with(numbered(4, "--cd")))
}

func TestExpand(t *testing.T) {
	const name, first, second, v6 = "kv:1", "10.0.0.1:1", "10.0.0.2:1", "[::1]:1"
	require.Equal(t, []string{name}, expand(name, nil, nil))
	require.Equal(t, []string{name}, expand(name, []string{v6, first}, nil))
	require.Equal(t, []string{first}, expand(name, []string{v6, first}, []string{first}))
	require.Equal(t, []string{first, second}, expand(name, []string{first, v6, second}, nil))
}
