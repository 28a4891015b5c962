import org.apache.hadoop.hbase.*;
import org.apache.hadoop.hbase.client.*;
import org.apache.hadoop.hbase.util.Bytes;

/** Puts 100 rows whose keys begin with the argument. Then prints the state of the table as JSON. */
public class Rows {
  public static void main(String[] args) throws Exception {
    try (Connection hbase = ConnectionFactory.createConnection(); Admin admin = hbase.getAdmin()) {
      TableName name = TableName.valueOf("seats");
      byte[] family = Bytes.toBytes("f");
      if (!admin.tableExists(name)) {
        admin.createTable(TableDescriptorBuilder.newBuilder(name)
            .setColumnFamily(ColumnFamilyDescriptorBuilder.of(family)).build());
      }
      Table table = hbase.getTable(name);
      for (int i = 0; i < 100; i++) {
        table.put(new Put(Bytes.toBytes(args[0] + i)).addColumn(family, family, Bytes.toBytes(i)));
      }
      // HBase's own log is not durable on the local file system.
      admin.flush(name);
      int rows = 0;
      for (Result ignored : table.getScanner(new Scan())) rows++;
      int master = admin.getClusterMetrics().getMasterName().getPort();
      int regionServer = hbase.getRegionLocator(name).getRegionLocation(family, true).getPort();
      System.out.printf("{\"rows\": %d, \"master\": %d, \"regionServer\": %d}%n",
          rows, master, regionServer);
    }
  }
}
