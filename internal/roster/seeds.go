package roster

import (
	"net/netip"
	"slices"
)

// countSeeds returns clusterid.Facts.Seeds and SelfSeeded. responses has the card of each
// seed address that has responded.
func countSeeds(addresses []string, responses map[string]card, self card) (places int, selfSeeded bool) {
	var nodes survey // has each node once, even if it responds at a name and at an address
	var silent []string
	usedFamilies := map[bool]bool{}
	for _, address := range addresses {
		c, responded := responses[address]
		if !responded {
			silent = append(silent, address)
			continue
		}
		nodes.add(c)
		usedFamilies[isIPv6(address)] = true
	}

	// A name such as localhost has an address of each family, but a node may listen at one.
	places = len(nodes.cards)
	for _, address := range silent {
		if len(usedFamilies) == 0 || usedFamilies[isIPv6(address)] {
			places++
		}
	}
	return places, slices.ContainsFunc(nodes.cards, func(c card) bool { return sameNode(c, self) })
}

func isIPv6(address string) bool {
	parsed, err := netip.ParseAddrPort(address)
	return err == nil && parsed.Addr().Unmap().Is6()
}
