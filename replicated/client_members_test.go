package replicated

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestAddressBook(t *testing.T) {
	type told struct {
		version   uint64
		addresses []string
	}
	for name, test := range map[string]struct {
		told []told
		want []string
	}{
		"a newer version replaces the members": {[]told{{1, []string{"a", "b"}}, {4, []string{"b", "c"}}}, []string{"proxy", "b", "c"}},
		"an older version only adds":           {[]told{{4, []string{"c"}}, {1, []string{"a"}}}, []string{"proxy", "c", "a"}},
		"a change only adds":                   {[]told{{1, []string{"a"}}, {0, []string{"c"}}}, []string{"proxy", "a", "c"}},
		"a node that lags behind a change":     {[]told{{0, []string{"c"}}, {1, []string{"a"}}}, []string{"proxy", "c", "a"}},
		"a member that came by a change":       {[]told{{0, []string{"c"}}, {4, []string{"c"}}, {9, []string{"d"}}}, []string{"proxy", "d"}},
	} {
		t.Run(name, func(t *testing.T) {
			book := addressBook{addresses: []string{"proxy"}}
			for _, h := range test.told {
				var members []Member
				for _, a := range h.addresses {
					members = append(members, Member{Address: a})
				}
				book.learn(h.version, members)
			}
			require.Equal(t, test.want, book.addresses)
		})
	}
}
