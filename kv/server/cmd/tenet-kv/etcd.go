package main

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"math"
	"net/http"
	"net/http/pprof"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"go.etcd.io/etcd/client/pkg/v3/tlsutil"
	"google.golang.org/grpc"
	"google.golang.org/grpc/keepalive"

	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/server"
	"github.com/tenet-go/tenet/kv/server/internal/peertls"
	"github.com/tenet-go/tenet/replicated"
)

// etcdFlags are the server flags of etcd 3.5 to 3.7.
type etcdFlags struct {
	set              *pflag.FlagSet
	ignored, refused map[string]string
	// reports are the settings without effect, each with the reason.
	reports [][2]string

	bootstrap
	discovery                                                                discovery
	certYears, clientHosts, authToken, maxLearners                           string
	autoTLS, peerAutoTLS, forceNew, pprof                                    bool
	setMemory                                                                func()
	config                                                                   server.Config
	peerTLS                                                                  replicated.TLS
	network                                                                  *peertls.Network
	configFile, state, permissions                                           string
	compactionMode, retention                                                string
	minTLS, maxTLS, logLevel, logFormat                                      string
	listenPeer, listenClient, listenHTTP, listenMetrics, ciphers, logOutputs []string
	clientAuth, peerAuth, gateway, version                                   bool
	electionMillis, streams, tokenSeconds                                    uint32
	quota                                                                    int64
	keepalive                                                                keepalive.ServerParameters
	minPing                                                                  time.Duration
}

func newEtcdFlags() *etcdFlags {
	e := &etcdFlags{set: pflag.NewFlagSet("etcd", pflag.ContinueOnError)}
	f, c := e.set, &e.config
	f.SetOutput(io.Discard)
	f.SetNormalizeFunc(withoutExperimental)
	e.register(f)
	e.discovery.register(f)
	f.StringVar(&e.configFile, "config-file", "", "YAML `file` that replaces all other flags and variables")
	f.BoolVar(&e.version, "version", false, "print the version of etcd's API")
	f.StringVar(&e.state, "initial-cluster-state", "new", "`state`: new, or existing to join after \"etcdctl member add\"")
	f.BoolVar(&e.forceNew, "force-new-cluster", false, "after the loss of a majority, continue with this member's data and without the other members")
	listVar(f, &e.listenPeer, "listen-peer-urls", []string{defaultPeerURL}, "`URLs` to listen on for peers")
	listVar(f, &e.listenClient, "listen-client-urls", []string{"http://localhost:2379"}, "`URLs` to listen on for gRPC and HTTP")
	listVar(f, &e.listenHTTP, "listen-client-http-urls", nil, "`URLs` that serve HTTP instead of --listen-client-urls")
	listVar(f, &e.listenMetrics, "listen-metrics-urls", nil, "`URLs` that serve only metrics and health checks")
	listVar(f, &c.ClientURLs, "advertise-client-urls", nil, "client `URLs` in the member list (default --listen-client-urls)")
	f.StringVar(&e.maxLearners, "max-learners", "", "maximum `number` of learners (default: no limit)")
	f.Uint32Var(&e.electionMillis, "election-timeout", 1000, "election timeout in `milliseconds`")
	f.Int64Var(&e.quota, "quota-backend-bytes", 0, "size limit of the store in `bytes`, for all members (default: at least 2 GiB)")
	f.StringVar(&e.compactionMode, "auto-compaction-mode", "periodic", "`mode`: periodic or revision")
	f.StringVar(&e.retention, "auto-compaction-retention", "0", "`history` to keep: hours, a duration, or a number of revisions")
	f.IntVar(&c.MaxOps, "max-txn-ops", 128, "maximum `number` of operations in a transaction")
	f.IntVar(&c.MaxRequest, "max-request-bytes", 3<<19, "maximum request `size`")
	f.DurationVar(&c.Progress, "watch-progress-notify-interval", 10*time.Minute, "interval between progress notifications")
	f.Uint32Var(&e.streams, "max-concurrent-streams", math.MaxUint32, "maximum `number` of gRPC streams per connection")
	f.DurationVar(&e.minPing, "grpc-keepalive-min-time", 5*time.Second, "minimum interval between a client's pings")
	f.DurationVar(&e.keepalive.Time, "grpc-keepalive-interval", time.Minute, "idle time before the server pings a client")
	f.DurationVar(&e.keepalive.Timeout, "grpc-keepalive-timeout", 20*time.Second, "time to wait for the response to a ping")
	f.BoolVar(&e.gateway, "enable-grpc-gateway", true, "serve the JSON gateway")
	listVar(f, &c.HTTP.Origins, "cors", nil, "`origins` of the web pages that may send requests, or *")
	listVar(f, &c.HTTP.Hosts, "host-whitelist", nil, "host `names` that plaintext HTTP requests may use (default all)")
	f.StringVar(&c.TLS.Cert, "cert-file", "", "server certificate `file` for https client URLs")
	f.StringVar(&c.TLS.Key, "key-file", "", "private key `file` for --cert-file")
	f.StringVar(&c.TLS.CA, "trusted-ca-file", "", "require client certificates issued by a CA in this `file`")
	f.BoolVar(&e.clientAuth, "client-cert-auth", false, "take a client certificate's common name as the user; needs --trusted-ca-file")
	f.StringVar(&e.peerTLS.Cert, "peer-cert-file", "", "certificate `file` for https peer URLs")
	f.StringVar(&e.peerTLS.Key, "peer-key-file", "", "private key `file` for --peer-cert-file")
	f.StringVar(&e.peerTLS.ClientCert, "peer-client-cert-file", "", "certificate `file` for dialing peers (default --peer-cert-file)")
	f.StringVar(&e.peerTLS.ClientKey, "peer-client-key-file", "", "private key `file` for --peer-client-cert-file")
	f.StringVar(&e.peerTLS.CA, "peer-trusted-ca-file", "", "`file` with the CAs of peer certificates")
	f.BoolVar(&e.peerAuth, "peer-client-cert-auth", false, "require peer certificates, as --peer-trusted-ca-file always does")
	listVar(f, &c.PeerNames.CommonNames, "peer-cert-allowed-cn", nil, "common `names` that peer certificates may have")
	listVar(f, &c.PeerNames.Hosts, "peer-cert-allowed-hostname", nil, "host `names` that peer certificates may have")
	f.StringVar(&e.clientHosts, "client-cert-allowed-hostname", "", "host `names` that client certificates may have")
	f.StringVar(&c.ClientCRL, "client-crl-file", "", "`file` with the revoked client certificates")
	f.StringVar(&c.PeerCRL, "peer-crl-file", "", "`file` with the revoked peer certificates")
	f.BoolVar(&e.autoTLS, "auto-tls", false, "without --cert-file, use a self-signed certificate for clients")
	f.BoolVar(&e.peerAutoTLS, "peer-auto-tls", false, "without --peer-cert-file, encrypt peer connections but do not authenticate them")
	f.StringVar(&e.certYears, "self-signed-cert-validity", "", "`years` for which a self-signed certificate is valid (default 1)")
	f.StringVar(&e.minTLS, "tls-min-version", "TLS1.2", "lowest TLS `version` for clients; peers use TLS1.3")
	f.StringVar(&e.maxTLS, "tls-max-version", "", "highest TLS `version` for clients")
	listVar(f, &e.ciphers, "cipher-suites", nil, "TLS 1.2 cipher `suites` for clients")
	f.StringVar(&e.authToken, "auth-token", "", "`kind` of tokens: simple (default), or jwt,sign-method=ALG,priv-key=FILE,pub-key=FILE,ttl=5m")
	f.Uint32Var(&e.tokenSeconds, "auth-token-ttl", 300, "`seconds` for which an unused token stays valid")
	f.IntVar(&c.BcryptCost, "bcrypt-cost", 10, "`cost` of password hashes")
	f.StringVar(&e.permissions, "permissions", "", "permissions `file`, as for the serve command")
	e.setMemory = memoryFlags(f, c)
	f.BoolVar(&e.pprof, "enable-pprof", false, "serve /debug/pprof/ to administrators")
	f.StringVar(&e.logLevel, "log-level", "info", "`level`: debug, info, warn or error")
	f.StringVar(&e.logFormat, "log-format", "json", "`format`: json or console")
	listVar(f, &e.logOutputs, "log-outputs", []string{"default"}, "`targets`: stderr, stdout or files")
	e.ignored, e.refused = registerUnsupported(f, ignoredFlags), registerUnsupported(f, refusedFlags)
	return e
}

func newEtcd() *cobra.Command {
	command := &cobra.Command{
		Use:   "etcd [flags]",
		Short: "Run a server that is configured like etcd",
		Long: `Run a server with the flags, ETCD_* variables or configuration file of etcd 3.5
to 3.7. The word "etcd" may be left out, so that tenet-kv can replace etcd in a
unit file or manifest.

Flags of etcd that are not listed here are reported in the log and have no
effect. If it would be unsafe to ignore one, the server does not start.`,
		Example:            "  tenet-kv --name a --data-dir a.tenet",
		DisableFlagParsing: true,
	}
	command.Flags().AddFlagSet(newEtcdFlags().set) // for the help text
	command.RunE = func(command *cobra.Command, args []string) error {
		e, err := parseEtcd(args)
		switch {
		case errors.Is(err, pflag.ErrHelp):
			return command.Help()
		case err != nil:
			return err
		case e.version:
			_, err := fmt.Fprintf(command.OutOrStdout(), "etcd Version: %s\nServer: tenet-kv\n", server.APIVersion)
			return err
		}
		closeLogs, err := e.openLog(command)
		defer closeLogs()
		if err == nil {
			err = e.complete(command)
		}
		if err != nil {
			return err
		}
		return e.withRemedy(serve(command, e.config, ""))
	}
	return command
}

// startsLikeEtcd reports whether a command line has etcd's flags or variables
// instead of a subcommand.
func startsLikeEtcd(root *cobra.Command, args []string) bool {
	f := newEtcdFlags().set
	if len(args) == 0 {
		for name := range variables() {
			if name != "version" && f.Lookup(name) != nil {
				return true
			}
		}
		return false
	}
	err := f.Parse(withTwoDashes(f, args))
	found, _, _ := root.Find(args)
	return strings.HasPrefix(args[0], "-") && !errors.Is(err, pflag.ErrHelp) && (found == root || err == nil && f.NArg() == 0)
}

// parseEtcd reads the flags and variables, or the configuration file.
func parseEtcd(args []string) (*etcdFlags, error) {
	e := newEtcdFlags()
	if err := e.set.Parse(withTwoDashes(e.set, args)); err != nil {
		return nil, err
	} else if e.set.NArg() > 0 {
		return nil, fmt.Errorf("%q is not a flag", e.set.Arg(0))
	} else if err := e.readVariables(); err != nil || e.configFile == "" || e.version {
		return e, err
	}
	file := newEtcdFlags()
	file.reports = e.reports
	e.set.Visit(func(f *pflag.Flag) {
		if f.Name != "config-file" {
			file.ignore("--"+f.Name, "--config-file replaces all flags and variables")
		}
	})
	if err := file.readFile(e.configFile); err != nil {
		return nil, fmt.Errorf("--config-file %s: %w", e.configFile, err)
	}
	return file, nil
}

func (e *etcdFlags) ignore(setting, reason string) {
	e.reports = append(e.reports, [2]string{setting, reason})
}

// ignoreSet reports those of the named flags that are set.
func (e *etcdFlags) ignoreSet(reason string, names ...string) {
	for _, name := range names {
		if e.set.Changed(name) {
			e.ignore("--"+name, reason)
		}
	}
}

// openLog sets the logger. The result closes its files, also after an error.
func (e *etcdFlags) openLog(command *cobra.Command) (closeAll func(), err error) {
	var files []*os.File
	closeAll = func() {
		for _, file := range files {
			_ = file.Close() // there is no log left to report to
		}
	}
	var outputs []io.Writer
	for _, name := range e.logOutputs {
		switch name {
		case "default", "stderr", "systemd/journal":
			outputs = append(outputs, command.ErrOrStderr())
		case "stdout":
			outputs = append(outputs, command.OutOrStdout())
		default:
			file, err := os.OpenFile(name, os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o600)
			if err != nil {
				return closeAll, fmt.Errorf("--log-outputs: %w", err)
			}
			files, outputs = append(files, file), append(outputs, file)
		}
	}
	var level slog.Level
	if e.logLevel == "panic" || e.logLevel == "fatal" {
		level = slog.LevelError
	} else if err := level.UnmarshalText([]byte(e.logLevel)); err != nil {
		return closeAll, fmt.Errorf("--log-level is %q, expected debug, info, warn or error", e.logLevel)
	}
	switch out, options := io.MultiWriter(outputs...), (&slog.HandlerOptions{Level: level}); e.logFormat {
	case "json":
		e.config.Node.Logger = slog.New(slog.NewJSONHandler(out, options))
	case "console":
		e.config.Node.Logger = slog.New(slog.NewTextHandler(out, options))
	default:
		err = fmt.Errorf("--log-format is %q, expected json or console", e.logFormat)
	}
	return closeAll, err
}

// complete turns the flags into e.config, and logs those without effect.
func (e *etcdFlags) complete(command *cobra.Command) (err error) {
	var wrong []error
	e.set.Visit(func(f *pflag.Flag) {
		if reason := e.ignored[f.Name]; reason != "" {
			e.ignore("--"+f.Name, reason)
		} else if remedy := e.refused[f.Name]; remedy != "" && !isOff(f.Value.String()) {
			wrong = append(wrong, fmt.Errorf("--%s is not supported: %s", f.Name, remedy))
		}
	})
	c := &e.config
	if e.set.Changed("permissions") {
		c.Permissions, err = loadPermissions(command, e.permissions)
	}
	if err := errors.Join(append(wrong, err, e.completeTokens(), e.completeLearners(), e.completeClients(), e.completePeers(), e.completeStore())...); err != nil {
		return err
	}
	err = e.completeMember(command.Context())
	for _, r := range e.reports { // whatever --log-level is
		record := slog.NewRecord(time.Now(), slog.LevelWarn, "ignoring a setting", 0)
		record.Add("setting", r[0], "reason", r[1])
		_ = c.Node.Logger.Handler().Handle(context.Background(), record) // nowhere to report it
	}
	return err
}

func (e *etcdFlags) completeTokens() error {
	switch kind, options, _ := strings.Cut(e.authToken, ","); {
	case kind == "jwt" && options != "":
		e.config.JWT = options
		e.ignoreSet("a JWT has the ttl of --auth-token", "auth-token-ttl")
	case e.authToken != "simple" && !isOff(e.authToken):
		return fmt.Errorf("--auth-token is %q, expected simple or jwt,sign-method=ALG,priv-key=FILE", e.authToken)
	}
	return nil
}

func isOff(value string) bool { return value == "" || value == "false" || value == "off" }

func (e *etcdFlags) completeLearners() error {
	if e.maxLearners == "" {
		return nil
	}
	n, err := strconv.Atoi(e.maxLearners)
	if err != nil {
		return fmt.Errorf("--max-learners is %q, expected a number", e.maxLearners)
	}
	e.config.MaxLearners = cmp.Or(n, -1) // as in etcd, 0 allows none
	return nil
}

// profiles serves pprof. http.DefaultServeMux would also serve whatever other
// packages have registered.
func profiles() http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("/debug/pprof/", pprof.Index)
	mux.HandleFunc("/debug/pprof/profile", pprof.Profile)
	mux.HandleFunc("/debug/pprof/symbol", pprof.Symbol)
	mux.HandleFunc("/debug/pprof/trace", pprof.Trace)
	return mux
}

func (e *etcdFlags) completeClients() error {
	c := &e.config
	c.HTTP.NoGateway, c.TokensOnly, c.TokenTTL = !e.gateway, !e.clientAuth, time.Duration(e.tokenSeconds)*time.Second
	c.GRPC = []grpc.ServerOption{
		grpc.MaxConcurrentStreams(e.streams), grpc.KeepaliveParams(e.keepalive),
		grpc.KeepaliveEnforcementPolicy(keepalive.EnforcementPolicy{MinTime: e.minPing, PermitWithoutStream: true}),
	}
	if e.pprof {
		c.HTTP.Debug = profiles()
	}
	if len(e.listenClient) == 0 {
		return errors.New("--listen-client-urls is empty, expected a URL")
	}
	if len(c.ClientURLs) == 0 {
		c.ClientURLs = e.listenClient
	}
	secure := false
	listen := func(urls []string, serves server.Protocols) {
		for _, url := range urls {
			c.Ports, secure = append(c.Ports, server.Port{URL: url, Serves: serves}), secure || isSecure(url)
		}
	}
	if len(e.listenHTTP) == 0 {
		listen(e.listenClient, server.AllProtocols)
	} else {
		listen(e.listenClient, server.OnlyGRPC)
	}
	listen(e.listenHTTP, server.OnlyHTTP)
	listen(e.listenMetrics, server.OnlyMetrics)
	if err := (*list)(&c.ClientHosts).Set(e.clientHosts); err != nil {
		return fmt.Errorf("--client-cert-allowed-hostname: %w", err)
	}
	if e.clientAuth {
		if err := requireTLS("--client-cert-auth", slices.Concat(e.listenClient, e.listenHTTP)); err != nil {
			return err
		}
	}
	if !secure {
		c.TLS = server.TLS{}
		e.ignoreSet("no client URL uses TLS", "auto-tls", "cert-file", "key-file", "trusted-ca-file", "client-cert-auth", "tls-min-version", "tls-max-version", "cipher-suites")
		return nil
	}
	return e.completeClientTLS()
}

func (e *etcdFlags) completeClientTLS() (err error) {
	c := &e.config
	if e.autoTLS && c.TLS.Cert == "" && c.TLS.Key == "" {
		if c.TLS.Cert, c.TLS.Key, err = e.selfSigned("client", slices.Concat(e.listenClient, e.listenHTTP, c.ClientURLs)); err != nil {
			return err
		}
	}
	if e.clientAuth && c.TLS.CA == "" {
		return errors.New("--client-cert-auth needs --trusted-ca-file")
	}
	least, leastErr := tlsutil.GetTLSVersion(e.minTLS)
	most, mostErr := tlsutil.GetTLSVersion(e.maxTLS)
	ciphers, ciphersErr := tlsutil.GetCipherSuites(e.ciphers)
	if err := cmp.Or(leastErr, mostErr, ciphersErr); err != nil {
		return fmt.Errorf("--tls-min-version, --tls-max-version or --cipher-suites: %w", err)
	} else if most != 0 && most < least {
		return fmt.Errorf("--tls-max-version is %s, expected at least %s", e.maxTLS, e.minTLS)
	}
	c.AdjustTLS = func(t *tls.Config) {
		if t.MinVersion, t.MaxVersion = max(t.MinVersion, least), most; len(ciphers) > 0 {
			t.CipherSuites = ciphers
		}
	}
	return nil
}

func isSecure(url string) bool {
	return strings.HasPrefix(url, "https://") || strings.HasPrefix(url, "unixs://")
}

func (e *etcdFlags) completeStore() (err error) {
	// As in etcd, history is kept until it is compacted, or the store is full.
	quota := uint64(cmp.Or(e.quota, 2<<30))
	if e.quota < 0 {
		quota = 1 << 60
	}
	e.config.Memory, e.config.KeepLargerLimits = kv.Limits{Total: quota, History: quota}, e.quota == 0
	e.config.EtcdSizes = true
	e.setMemory()
	keep := &e.config.Retention
	n, err := strconv.ParseUint(cmp.Or(e.retention, "0"), 10, 63)
	switch {
	case e.compactionMode == "revision":
		keep.Revisions = n
	case e.compactionMode != "periodic":
		return fmt.Errorf("--auto-compaction-mode is %q, expected periodic or revision", e.compactionMode)
	case err == nil:
		keep.Period, err = time.ParseDuration(fmt.Sprint(n, "h"))
	default:
		keep.Period, err = time.ParseDuration(e.retention)
	}
	if err != nil {
		return fmt.Errorf("--auto-compaction-retention is %q, expected a number, or in periodic mode a duration", e.retention)
	}
	return nil
}
