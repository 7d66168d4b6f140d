package finder

import (
	"slices"

	"github.com/tenet-go/tenet/rsm/replog"
)

// addressBook has the addresses at which a client looks for the cluster.
type addressBook struct {
	// addresses never become empty. The first one is tried next.
	addresses []string
	// members are the addresses that nodes have reported since version, outside
	// a membership change.
	members []string
	version uint64
	// proxies are the given addresses, as long as the client may be unable to reach any
	// other: none of them is a member's, and no other address has responded. Behind a
	// load balancer, the members' addresses often do not even refuse a connection.
	proxies []string
}

func newAddressBook(given []string) addressBook {
	return addressBook{addresses: slices.Clone(given), proxies: slices.Clone(given)}
}

// next returns the address that is most likely to respond.
func (b *addressBook) next() string {
	for _, address := range b.addresses {
		if slices.Contains(b.proxies, address) {
			return address
		}
	}
	return b.addresses[0]
}

// firstExcept returns the first address that is not in a set, if there is one.
func (b *addressBook) firstExcept(skipped map[string]bool) (string, bool) {
	for _, address := range b.addresses {
		if !skipped[address] {
			return address, true
		}
	}
	return "", false
}

// reached records that a node of the cluster has responded at an address.
func (b *addressBook) reached(address string) {
	if !slices.Contains(b.proxies, address) {
		b.proxies = nil
	}
}

// postpone lets all other addresses be tried before this one.
func (b *addressBook) postpone(address string) {
	i := slices.Index(b.addresses, address)
	if i < 0 {
		return
	}
	b.addresses = slices.Delete(b.addresses, i, i+1)
	b.addresses = append(b.addresses, address)
}

// learn takes the members of a hello. It adds their addresses, and for a newer version
// also drops those of former members.
func (b *addressBook) learn(version uint64, members []replog.Member) {
	var reported []string
	for _, m := range members {
		if m.Kind != replog.Witness && m.Address != "" { // a witness serves no queries
			reported = append(reported, m.Address)
		}
	}
	if version > b.version && len(reported) > 0 {
		// An address that never belonged to a member stays: it may be a proxy.
		b.addresses = slices.DeleteFunc(b.addresses, func(a string) bool {
			return slices.Contains(b.members, a) && !slices.Contains(reported, a)
		})
		b.members = reported
		b.version = version
	}
	for _, a := range reported {
		if slices.Contains(b.proxies, a) {
			b.proxies = nil
		}
		if !slices.Contains(b.addresses, a) {
			b.addresses = append(b.addresses, a)
		}
		// One reported only during a change stays too, because the version that
		// lacks it may predate the change.
		if version != 0 && !slices.Contains(b.members, a) {
			b.members = append(b.members, a)
		}
	}
}
