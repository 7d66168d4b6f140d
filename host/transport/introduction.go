package transport

import "github.com/tenet-go/tenet/machine"

// introducer is a Handler that learns from refused handshakes. It sends a short text in
// those between nodes, which arrives even if its sender exits at once.
type introducer interface {
	// Introduction returns the text for a handshake with a peer, or "".
	Introduction(peer machine.NodeID) string
	// Introduced receives the text of a node whose handshake has failed, because the two
	// have other settings or another origin.
	Introduced(from machine.NodeID, text string)
	// Mistaken reports a node at an address that has dialed this one for another node ID.
	Mistaken(from machine.NodeID, address string, sought machine.NodeID)
}

// introduction returns the Handler's text, if it has one that fits into a hello.
func (t *Transport) introduction(peer machine.NodeID) string {
	h, ok := t.config.Handler.(introducer)
	if !ok {
		return ""
	}
	text := h.Introduction(peer)
	if len(text) > maxName {
		return ""
	}
	return text
}

// introduce passes the text of an authenticated node to the Handler.
func (t *Transport) introduce(theirs *hello) {
	if h, ok := t.config.Handler.(introducer); ok && theirs.introduction != "" {
		h.Introduced(theirs.from, theirs.introduction)
	}
}

// reportMistake passes the hello of an authenticated node that means another one to the
// Handler.
func (t *Transport) reportMistake(theirs *hello) {
	if h, ok := t.config.Handler.(introducer); ok {
		h.Mistaken(theirs.from, theirs.address, theirs.to)
	}
}

// showsOtherCluster reports whether a node may have been refused for belonging to another
// cluster with the same name.
func (r Reason) showsOtherCluster() bool { return r == OtherOrigin || r == OtherSettings }
