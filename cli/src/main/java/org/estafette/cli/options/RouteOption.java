package org.estafette.cli.options;

import java.util.Locale;
import org.estafette.actor.cluster.RouteRequest;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** {@code --route}, of {@code node} and {@code doctor}. */
public final class RouteOption {
  @Option(
      names = "--route",
      paramLabel = "R",
      converter = Names.class,
      description =
          "direct: as a member of the cluster, with tensors by UDP; tls: through the run's TLS"
              + " port; auto (default): direct if that works.")
  public RouteRequest.Mode mode = RouteRequest.Mode.AUTO;

  public static final class Names implements ITypeConverter<RouteRequest.Mode> {
    @Override
    public RouteRequest.Mode convert(String name) {
      try {
        return RouteRequest.Mode.valueOf(name.toUpperCase(Locale.ROOT));
      } catch (IllegalArgumentException e) {
        throw new TypeConversionException(name + " (expected auto, direct or tls)");
      }
    }
  }
}
