import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.MINUTES;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.watch.WatchResponse;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/**
 * Checks that a watch of jetcd misses no event when its token expires and its server restarts.
 *
 * <p>The arguments are the server's URL and its command line. Its tokens must expire within 3 s.
 */
public final class Resume {
  private static final ByteSequence KEY = bytes("key");
  private static final ByteSequence ROOT = bytes("root");
  private static final long EXPIRY_MILLIS = 6000;

  private final String url;
  private final ProcessBuilder command;
  private volatile Process server;

  private Resume(String url, List<String> command) {
    this.url = url;
    this.command = new ProcessBuilder(command).inheritIO();
  }

  public static void main(String[] args) {
    Resume check = new Resume(args[0], List.of(args).subList(1, args.length));
    Runtime.getRuntime().addShutdownHook(new Thread(() -> check.server.destroyForcibly()));
    try {
      check.run();
    } catch (Exception e) {
      e.printStackTrace();
      System.exit(1);
    }
    System.exit(0); // jetcd's threads would keep the program running
  }

  private void run() throws Exception {
    server = command.start();
    enableAuth();
    Client client = login();
    Events first = watch(client, put("before"));
    first.expect("before");

    // An idle client uses its token for nothing, so the token expires.
    Thread.sleep(EXPIRY_MILLIS);
    Events second = watch(client, put("expired"));
    first.expect("expired");
    second.expect("expired");
    requireExpiry(second.wasRefused());
    System.out.println("# a watch has begun with an expired token");

    Thread.sleep(EXPIRY_MILLIS);
    server.destroyForcibly().waitFor();
    server = command.start();
    put("restarted");
    first.expect("restarted");
    second.expect("restarted");
    // etcd revives the token if it replays the login from its log.
    if (!Boolean.getBoolean("control")) {
      requireExpiry(first.wasRefused() || second.wasRefused());
    }
    System.out.println("# both watches have resumed after a restart");
    server.destroyForcibly().waitFor();
  }

  private static void requireExpiry(boolean refused) {
    if (!refused) {
      throw new IllegalStateException("the server has accepted the old token, so the check shows nothing");
    }
  }

  private void enableAuth() throws Exception {
    try (Client client = Client.builder().endpoints(url).build()) {
      client.getKVClient().get(KEY).get(1, MINUTES); // it waits for the server
      var auth = client.getAuthClient();
      auth.userAdd(ROOT, ROOT).get(1, MINUTES);
      auth.roleAdd(ROOT).get(1, MINUTES);
      auth.userGrantRole(ROOT, ROOT).get(1, MINUTES);
      auth.authEnable().get(1, MINUTES);
    }
  }

  private Client login() {
    return Client.builder().endpoints(url).user(ROOT).password(ROOT).build();
  }

  /** Returns the revision. It has its own client, since a put would renew the watches' token. */
  private long put(String value) throws Exception {
    try (Client client = login()) {
      return client.getKVClient().put(KEY, bytes(value)).get(1, MINUTES).getHeader().getRevision();
    }
  }

  private static Events watch(Client client, long revision) {
    Events events = new Events();
    client.getWatchClient().watch(KEY, WatchOption.builder().withRevision(revision).build(), events);
    return events;
  }

  private static ByteSequence bytes(String text) {
    return ByteSequence.from(text, UTF_8);
  }

  /** What one watch has received. */
  private static final class Events implements Watch.Listener {
    private final BlockingQueue<String> values = new LinkedBlockingQueue<>();
    private final BlockingQueue<String> errors = new LinkedBlockingQueue<>();

    @Override
    public void onNext(WatchResponse response) {
      response.getEvents().forEach(event -> values.add(event.getKeyValue().getValue().toString(UTF_8)));
    }

    @Override
    public void onError(Throwable error) {
      errors.add(String.valueOf(error.getMessage()));
    }

    @Override
    public void onCompleted() {
      values.add("the end of the watch");
    }

    void expect(String value) throws InterruptedException {
      String next = values.poll(1, MINUTES);
      if (!value.equals(next)) {
        throw new IllegalStateException("expected " + value + ", got " + next + " after the errors " + errors);
      }
    }

    /** Reports whether the server has refused the token since the last call. */
    boolean wasRefused() {
      return errors.removeIf(error -> error.contains("invalid auth token"));
    }
  }
}
