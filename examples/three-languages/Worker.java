// A worker joins the group /workers, and follows the znode /task until its session ends.
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Semaphore;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;

public class Worker {
  public static void main(String[] args) throws Exception {
    String servers = args.length > 0 ? args[0] : "127.0.0.1:2181";
    String name = args.length > 1 ? args[1] : "java";
    // This watcher gets the events of watches, and also every change of the connection.
    Semaphore changed = new Semaphore(0);
    try (ZooKeeper zk = new ZooKeeper(servers, 10_000, event -> changed.release())) {
      zk.create(
          "/workers/" + name + "-", null, Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL_SEQUENTIAL);
      while (true) {
        changed.drainPermits();
        try {
          byte[] data = zk.getData("/task", true, null);
          String task = data == null ? "" : new String(data, StandardCharsets.UTF_8);
          if (task.equals("stop")) break;
          System.out.println(name + " works on: " + task);
        } catch (KeeperException.ConnectionLossException e) {
          // Read again after the next event, which is probably the reconnection.
        }
        changed.acquire();
      }
    } catch (KeeperException.SessionExpiredException e) {
      System.err.println(name + " has lost its session");
      System.exit(1);
    }
  }
}
