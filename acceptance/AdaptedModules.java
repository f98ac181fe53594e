import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import org.estafette.actor.cli.CommandProvider;
import org.estafette.format.model.ModelArchitecture;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/**
 * For test_families.py: reads a value of {@code model.pretrained.config} from each line of a file,
 * and prints what {@code --lora} would adapt, or why the model is refused.
 */
@Command(name = "adapted-modules")
public final class AdaptedModules implements CommandProvider, Callable<Integer> {
  @Parameters Path configs;

  @Override
  public String after() {
    return "classpath";
  }

  @Override
  public Integer call() throws IOException {
    ObjectMapper json = new ObjectMapper();
    for (String config : Files.readAllLines(configs)) {
      System.out.println(json.writeValueAsString(describe(config)));
    }
    return 0;
  }

  private static Map<String, Object> describe(String config) {
    ModelArchitecture form;
    try {
      form = ModelArchitecture.parse(config);
    } catch (IllegalArgumentException e) {
      return Map.of("refused", e.getMessage());
    }
    Map<String, String> modules = new LinkedHashMap<>();
    form.layout().hidden().stream()
        .map(hidden -> hidden.tensor().name())
        .forEach(name -> modules.put(name, form.moduleNames().apply(name)));
    return Map.of(
        "modules", modules,
        "transposed", form.isTransposed(),
        "characters", form.text().length(),
        "kept", ModelArchitecture.parse(form.text()).layout().equals(form.layout()));
  }
}
