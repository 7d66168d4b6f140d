package main

import (
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/tenet-go/tenet/internal/authority"
)

// maxCertDays keeps the lifetime within a time.Duration.
const maxCertDays = 36500

func newCert() *cobra.Command {
	var (
		dir, cluster string
		hosts        []string
		days         int
	)
	command := &cobra.Command{
		Use:   "cert [NAME=]ROLE...",
		Short: "Create or renew the certificates of nodes, clients and administrators",
		Long: `Cert writes a certificate NAME.pem and its key NAME.key for each argument. The first call also creates the
certificate authority (CA): give ca.pem to everybody, and keep ca.key off the nodes.

ROLE is node/ID for the node with that ID, peer for any node that has a name, admin, or client. NAME is the
role by default, such as node-1. A certificate that exists is renewed, and keeps its key. To get a new key,
delete the old one first. See docs/operate/certificates.md.`,
		Example: `  tenet cert --dir certs node/1 node/2 node/3 admin client
  tenet cert --dir certs billing=client`,
		Args: cobra.MinimumNArgs(1),
		RunE: func(command *cobra.Command, arguments []string) error {
			if days < 1 || days > maxCertDays {
				return fmt.Errorf("--days is %d, expected 1 to %d", days, maxCertDays)
			}
			if cluster == "" {
				return errors.New("--cluster is empty, expected the cluster's name")
			}
			var requests []authority.Request
			for _, text := range arguments {
				r, err := authority.Parse(text)
				if err != nil {
					return err
				}
				r.Cluster, r.Hosts = cluster, hosts
				r.Lifetime = time.Duration(days) * 24 * time.Hour
				requests = append(requests, r)
			}
			if err := checkHosts(hosts, requests); err != nil {
				return err
			}
			return issueAll(command.OutOrStdout(), dir, requests)
		},
	}
	flags := command.Flags()
	flags.StringVar(&dir, "dir", "certs", "`directory` of the CA and the certificates")
	flags.StringVar(&cluster, "cluster", "tenet", "cluster `name`")
	flags.StringSliceVar(&hosts, "host", nil, "DNS `names` and IP addresses for the certificates of nodes; only clients of the etcd API check them")
	flags.IntVar(&days, "days", 365, "lifetime of the certificates")
	return command
}

func checkHosts(hosts []string, requests []authority.Request) error {
	if len(hosts) > 0 && !slices.ContainsFunc(requests, authority.Request.IsServer) {
		return errors.New("--host is only for the certificates of nodes, and no argument is one: leave the flag out")
	}
	for _, host := range hosts {
		if err := authority.CheckHost(host); err != nil {
			return err
		}
	}
	return nil
}

func issueAll(out io.Writer, dir string, requests []authority.Request) error {
	now := time.Now()
	ca, err := authority.Open(dir, now)
	if err != nil {
		return err
	}
	if ca.IsNew {
		fmt.Fprintln(out, "created the CA", filepath.Join(dir, authority.Name+".pem"))
	}
	for _, r := range requests {
		issued, err := ca.Issue(r, now)
		if err != nil {
			return err
		}
		verb := "created"
		if issued.IsRenewal {
			verb = "renewed"
		}
		fmt.Fprintf(out, "%s %s, valid until %s\n", verb, issued.Path, issued.Expires.Format(time.DateOnly))
	}
	return nil
}
