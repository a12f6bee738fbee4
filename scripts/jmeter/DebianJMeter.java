import java.lang.reflect.Field;

/**
 * Starts Debian's JMeter 2.13 for the tests. Debian pairs it with a newer XStream, which loads only the types that an
 * application has listed. JMeter 2.13 lists none and so cannot open any plan. This lists JMeter's own classes.
 */
public class DebianJMeter {
  public static void main(String[] args) throws Exception {
    String home = System.getProperty("jmeter.home");
    Class<?> driver = Class.forName("org.apache.jmeter.NewDriver");
    ClassLoader loader = (ClassLoader) read(driver, "loader");
    Thread.currentThread().setContextClassLoader(loader);

    Class<?> utils = loader.loadClass("org.apache.jmeter.util.JMeterUtils");
    utils.getMethod("setJMeterHome", String.class).invoke(null, home);
    utils.getMethod("loadJMeterProperties", String.class).invoke(null, home + "/bin/jmeter.properties");

    Object reader = read(loader.loadClass("org.apache.jmeter.save.SaveService"), "JMXSAVER");
    Object types = new String[] {"org.apache.jmeter.**", "org.apache.jorphan.**"};
    reader.getClass().getMethod("allowTypesByWildcard", String[].class).invoke(reader, types);

    driver.getMethod("main", String[].class).invoke(null, (Object) args);
  }

  private static Object read(Class<?> owner, String name) throws ReflectiveOperationException {
    Field field = owner.getDeclaredField(name);
    field.setAccessible(true);
    return field.get(null);
  }
}
