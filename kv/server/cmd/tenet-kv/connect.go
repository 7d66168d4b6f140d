package main

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"go.etcd.io/etcd/client/pkg/v3/transport"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/tenet-go/tenet/kv/server"
)

var errNoAnswer = errors.New("no response")

// connected makes a command a client. The context of do ends after --timeout.
func connected(command *cobra.Command, do func(ctx context.Context, conn *clientv3.Client, args []string) error) *cobra.Command {
	config := clientv3.Config{Logger: zap.NewNop(), DialKeepAliveTime: 10 * time.Second, DialKeepAliveTimeout: 5 * time.Second, MaxCallSendMsgSize: 2 * maxValue}
	var files transport.TLSInfo
	f := command.Flags()
	f.StringSliceVar(&config.Endpoints, "endpoints", []string{server.DefaultEndpoint}, "server addresses: `host:port,host:port,...`")
	f.StringVar(&files.TrustedCAFile, "ca", "", "use TLS, and verify servers with this CA `file`")
	f.StringVar(&files.CertFile, "cert", "", "client certificate `file`")
	f.StringVar(&files.KeyFile, "key", "", "client private key `file`")
	timeout := f.Duration("timeout", 5*time.Second, "how long to wait for a response")
	command.RunE = func(command *cobra.Command, args []string) (err error) {
		if files.TrustedCAFile != "" || !files.Empty() {
			if config.TLS, err = files.ClientConfig(); err != nil {
				return fmt.Errorf("--ca, --cert and --key: %w", err)
			}
		}
		conn, err := clientv3.New(config)
		if err != nil {
			return fmt.Errorf("--endpoints: %w", err)
		}
		defer func() { _ = conn.Close() }() // no request is in flight
		ctx, cancel := context.WithTimeout(command.Context(), *timeout)
		defer cancel()
		// Unlike gRPC, etcd's client does not report why a connection fails.
		_, err = pb.NewMaintenanceClient(conn.ActiveConnection()).Status(ctx, &pb.StatusRequest{}, grpc.WaitForReady(false))
		if code := status.Code(err); code == codes.Unavailable || code == codes.DeadlineExceeded {
			return fmt.Errorf("%w from %s: %s", errNoAnswer, strings.Join(config.Endpoints, ", "), status.Convert(err).Message())
		}
		if err = do(ctx, conn, args); errors.Is(err, context.DeadlineExceeded) || errors.Is(err, rpctypes.ErrTimeout) {
			return fmt.Errorf("%w within %v: %w", errNoAnswer, *timeout, err)
		}
		return err
	}
	return command
}
