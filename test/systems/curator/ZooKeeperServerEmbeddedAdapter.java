package org.apache.curator.test;

import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.*;
import java.util.Properties;
import java.util.stream.Collectors;

/**
 * Replaces the class of this name in Curator's tests, which runs Apache's server inside the JVM.
 * This class starts a server of this project as a process, with the same configuration.
 */
public class ZooKeeperServerEmbeddedAdapter implements ZooKeeperMainFace {
  private Process server;
  private int port;

  @Override
  public void start(QuorumPeerConfigBuilder builder) {
    try {
      Properties settings = builder.buildProperties();
      settings.setProperty("admin.enableServer", "false");
      settings.setProperty("4lw.commands.whitelist", "*");
      port = Integer.parseInt(settings.getProperty("clientPort"));
      if (port == 0) port = freePort();
      settings.setProperty("clientPort", "" + port);
      Path file = Path.of(settings.getProperty("dataDir"), "zoo.cfg");
      Files.write(file, settings.stringPropertyNames().stream().map(key -> key + "=" + settings.getProperty(key)).collect(Collectors.toList()));
      ProcessBuilder process = new ProcessBuilder(System.getProperty("node"), System.getProperty("server"), "start-foreground", file.toString());
      process.redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.appendTo(new File(System.getProperty("log"))));
      // A test sets this property for the server that it expects in its own JVM.
      String interval = System.getProperty("znode.container.checkIntervalMs");
      if (interval != null) process.environment().put("JVMFLAGS", "-Dznode.container.checkIntervalMs=" + interval);
      server = process.start();
      // A member of an ensemble cannot serve yet, because the others are started after it.
      boolean isAlone = settings.stringPropertyNames().stream().noneMatch(key -> key.startsWith("server."));
      while (isAlone && !listens()) Thread.sleep(20);
    } catch (Exception failure) {
      throw new FailedServerStartException(failure);
    }
  }

  private static int freePort() throws IOException {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return socket.getLocalPort();
    }
  }

  private boolean listens() {
    if (!server.isAlive()) throw new IllegalStateException("the server has ended");
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      return true;
    } catch (IOException refused) {
      return false;
    }
  }

  @Override
  public int getClientPort() {
    return port;
  }

  @Override
  public void kill() {
    if (server != null) server.destroyForcibly().onExit().join();
  }

  @Override
  public void close() {
    kill();
  }
}
