package org.estafette.extension.paths;

import com.google.auto.service.AutoService;
import java.util.List;
import org.estafette.training.record.extra.ReportExtension;

/** Shows the notes about the module servers. */
@AutoService(ReportExtension.class)
public final class PathReports implements ReportExtension {
  @Override
  public List<String> topics() {
    return List.of("modules");
  }
}
