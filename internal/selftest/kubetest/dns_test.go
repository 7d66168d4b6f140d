//go:build extended

package kubetest

import (
	"encoding/binary"
	"net"
	"net/netip"
	"slices"
	"strings"
	"testing"
)

// serveDNS serves A records on loopback, and returns its address.
func serveDNS(t *testing.T, lookup func(name string) []netip.Addr) string {
	conn := must(net.ListenPacket("udp", "127.0.0.1:0"))
	t.Cleanup(func() { _ = conn.Close() })
	go func() {
		for query := make([]byte, 1500); ; {
			n, from, err := conn.ReadFrom(query)
			if err != nil {
				return
			}
			_, _ = conn.WriteTo(dnsResponse(query[:n], lookup), from) // the resolver retries
		}
	}()
	return conn.LocalAddr().String()
}

// dnsResponse responds to a well-formed query (RFC 1035, section 4.1).
func dnsResponse(query []byte, lookup func(name string) []netip.Addr) []byte {
	const headerBytes, typeA, classIN, authoritative, nameError = 12, 1, 1, 0x8580, 3
	var labels []string
	end := headerBytes
	for ; query[end] != 0; end += 1 + int(query[end]) {
		labels = append(labels, string(query[end+1:][:query[end]]))
	}
	question, kind := query[headerBytes:end+5], binary.BigEndian.Uint16(query[end+1:])

	flags, addresses := uint16(authoritative), lookup(strings.Join(labels, "."))
	if len(addresses) == 0 {
		flags |= nameError
	}
	if kind != typeA {
		addresses = nil
	}
	words := func(w ...uint16) []byte { return must(binary.Append(nil, binary.BigEndian, w)) }
	response := slices.Concat(query[:2], words(flags, 1, uint16(len(addresses)), 0, 0), question)
	for _, a := range addresses { // with a pointer to the question's name, and a TTL of 0
		response = slices.Concat(response, words(0xc000|headerBytes, typeA, classIN, 0, 0, 4), a.AsSlice())
	}
	return response
}
