package main

// The tests add this file to each program, in place of a container.

import (
	"context"
	"io"
	"net"
	"os"
)

func init() {
	if os.Getenv("KUBETEST_NO_POD") != "" { // a command on a volume ends by itself
		return
	}
	net.DefaultResolver.PreferGo = true
	net.DefaultResolver.Dial = func(ctx context.Context, _, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, "udp", os.Getenv("KUBETEST_DNS"))
	}
	go func() { // the process ends with the test, even if that is killed
		_, _ = io.Copy(io.Discard, os.Stdin)
		os.Exit(1)
	}()
}
