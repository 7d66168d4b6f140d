package server

import (
	"context"
	"crypto/x509"
	"encoding/pem"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"
	"github.com/stretchr/testify/require"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc/metadata"
)

func TestJWT(t *testing.T) {
	key := issue(t, "tokens", nil)
	simulate(t, Config{BcryptCost: 4, JWT: "sign-method=EdDSA,ttl=1m,priv-key=" + key.key}, func(t *testing.T, c *three) {
		ctx, conn := t.Context(), c.dial(c.leader)
		addAccounts(ctx, conn)
		must(conn.AuthEnable(ctx))
		follower := pb.NewKVClient(c.dial(c.follower).ActiveConnection())
		get := func(ctx context.Context, key string) error {
			return failure(follower.Range(ctx, &pb.RangeRequest{Key: []byte(key)}))
		}
		signed := func(method jwt.SigningMethod, key any, user string) context.Context {
			token := jwt.NewWithClaims(method, jwt.MapClaims{"username": user, "revision": c.leader.rules().Revision})
			return metadata.AppendToOutgoingContext(ctx, rpctypes.TokenFieldNameGRPC, must(token.SignedString(key)))
		}
		root, ann := login(ctx, conn, "root"), login(ctx, conn, "ann")
		require.NoError(t, get(ann, "a"))
		require.ErrorIs(t, get(ann, "b"), rpctypes.ErrGRPCPermissionDenied)
		require.NoError(t, get(signed(jwt.SigningMethodEdDSA, key.PrivateKey, "ann"), "a"))
		for _, invalid := range []context.Context{
			signed(jwt.SigningMethodEdDSA, key.PrivateKey, "nobody"),
			signed(jwt.SigningMethodEdDSA, issue(t, "other", nil).PrivateKey, "ann"),
			signed(jwt.SigningMethodNone, jwt.UnsafeAllowNoneSignatureType, "ann"),
		} {
			require.ErrorIs(t, get(invalid, "a"), rpctypes.ErrGRPCInvalidAuthToken)
		}

		must(conn.RoleAdd(root, "other"))
		require.ErrorIs(t, get(ann, "a"), rpctypes.ErrGRPCAuthOldRevision)
		must(conn.UserChangePassword(root, "root", "changed"))
		require.ErrorIs(t, failure(conn.RoleDelete(root, "other")), rpctypes.ErrInvalidAuthToken)

		ann = login(ctx, conn, "ann")
		time.Sleep(50 * time.Second) // virtual
		require.NoError(t, get(ann, "a"))
		time.Sleep(11 * time.Second)
		require.ErrorIs(t, get(ann, "a"), rpctypes.ErrGRPCInvalidAuthToken)
	})
}

func TestJWTOptions(t *testing.T) {
	private, public := issue(t, "tokens", nil).key, filepath.Join(t.TempDir(), "public")
	other := must(x509.MarshalPKIXPublicKey(issue(t, "other", nil).Leaf.PublicKey))
	require.NoError(t, os.WriteFile(public, pem.EncodeToMemory(&pem.Block{Type: "PUBLIC KEY", Bytes: other}), 0o600))
	for options, want := range map[string]string{
		"sign-method=none":                                             "sign-method is missing or unknown",
		"sign-method=HS256,pub-key=" + public:                          "priv-key is missing",
		"sign-method=RS256,priv-key=" + private:                        "for RS256",
		"sign-method=EdDSA,priv-key=" + private + ",pub-key=" + public: "does not match",
		"ttl=0s": "positive",
		"tll=1s": "expected sign-method",
	} {
		require.ErrorContains(t, failure((&Config{JWT: options}).newTokens()), want)
	}
	verifier := must((&Config{JWT: "sign-method=EdDSA,pub-key=" + public}).newTokens())
	require.ErrorContains(t, failure(verifier.Issue(nil, "ann", time.Now())), "cannot issue tokens")
}
