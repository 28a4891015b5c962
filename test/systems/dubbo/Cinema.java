import java.util.List;
import org.apache.dubbo.common.URL;
import org.apache.dubbo.common.config.configcenter.*;
import org.apache.dubbo.config.ApplicationConfig;
import org.apache.dubbo.registry.*;
import org.apache.dubbo.registry.client.*;
import org.apache.dubbo.registry.zookeeper.ZookeeperServiceDiscovery;
import org.apache.dubbo.rpc.model.ApplicationModel;

/**
 * Uses Dubbo's registry, service discovery and configuration centre. The arguments are the address
 * of ZooKeeper, and then `provider PORT`, `rule TEXT` or `consumer`. Providers only register:
 * Dubbo refuses to listen on a loopback address, and its remote calls do not involve ZooKeeper.
 */
public class Cinema {
  static final String SERVICE = "/cinema.Tickets?interface=cinema.Tickets";
  static final String RULES = "kiosk.configurators";

  public static void main(String[] args) throws Exception {
    ApplicationModel model = ApplicationModel.defaultModel();
    String name = args[1].equals("provider") ? "box-office" : "kiosk";
    ApplicationConfig application = new ApplicationConfig(name);
    application.setQosEnable(false);
    model.getApplicationConfigManager().setApplication(application);
    URL zookeeper = URL.valueOf(args[0]).addParameter("application", name).setScopeModel(model);

    if (args[1].equals("rule")) {
      boolean published = configuration(model, zookeeper).publishConfig(RULES, "dubbo", args[2]);
      System.exit(published ? 0 : 1);
    }
    Registry registry = model.getExtensionLoader(RegistryFactory.class)
        .getExtension("zookeeper").getRegistry(zookeeper);
    ZookeeperServiceDiscovery discovery = new ZookeeperServiceDiscovery(model, zookeeper);

    if (args[1].equals("provider")) {
      int port = Integer.parseInt(args[2]);
      String address = "dubbo://127.0.0.1:" + port + SERVICE + "&side=provider";
      registry.register(URL.valueOf(address).setScopeModel(model));
      discovery.doRegister(new DefaultServiceInstance(name, "127.0.0.1", port, model));
      Thread.currentThread().join();
    }

    String consumer = "consumer://127.0.0.1" + SERVICE + "&category=providers&side=consumer";
    registry.subscribe(URL.valueOf(consumer).setScopeModel(model),
        urls -> report("providers", urls.stream().map(URL::getPort).sorted().toList()));
    configuration(model, zookeeper)
        .addListener(RULES, "dubbo", event -> report("rule", event.getContent()));
    for (List<Integer> last = null; ; Thread.sleep(300)) {
      try {
        List<Integer> ports = discovery.getInstances("box-office").stream()
            .map(ServiceInstance::getPort).sorted().toList();
        if (!ports.equals(last)) report("instances", ports);
        last = ports;
      } catch (RuntimeException error) {
        // ZooKeeper may be electing a leader. The next round tries again.
        error.printStackTrace();
      }
    }
  }

  static DynamicConfiguration configuration(ApplicationModel model, URL zookeeper) {
    return model.getExtensionLoader(DynamicConfigurationFactory.class)
        .getExtension("zookeeper").getDynamicConfiguration(zookeeper);
  }

  static void report(String what, Object value) {
    System.out.println(what + ": " + value);
  }
}
