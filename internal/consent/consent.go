// Package consent has the rule that nothing listens beyond loopback without protection,
// unless its operator has said that the network is trusted.
package consent

import (
	"errors"
	"fmt"
	"net"

	"github.com/tenet-go/tenet/internal/creation"
)

// ErrOpen is transport.ErrOpen.
var ErrOpen = errors.New("anybody who reaches that port could read and change everything")

// Certificates is the secure way for the port of a node.
const Certificates = `create certificates with "tenet cert", and set TLS (flags -cert, -key and -ca)`

// Check returns an error unless an address for an unprotected port is on loopback, or is "".
// secureWay is the advice for the operator.
func Check(listen, secureWay string) error {
	if creation.IsLocal(nil, listen) {
		return nil
	}
	return fmt.Errorf("%s is beyond loopback, so %w: %s, or, if the network is trusted, set Insecure (flag -insecure)",
		listen, ErrOpen, secureWay)
}

// CheckBound is Check for a port that is open already. It accepts those of a simulated
// network, and Unix sockets.
func CheckBound(address net.Addr, secureWay string) error {
	if _, isTCP := address.(*net.TCPAddr); !isTCP {
		return nil
	}
	return Check(address.String(), secureWay)
}
