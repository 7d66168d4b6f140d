package tlsfiles

import "crypto/x509"

// Inspection is what a node has found out about its own TLS files.
type Inspection struct {
	// Chains has a chain for each certificate that the node presents. That
	// certificate comes first. The CA is last, if the node knows it.
	Chains [][]*x509.Certificate
	// Fault is why the files could open no new connection, with the remedy. It is
	// nil if they could, or if the reason is an expiry in Chains.
	Fault error
}
