import java.io.FileOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.algorithm.train.DataTransform;
import org.estafette.algorithm.train.DataTransformProvider;

/**
 * For test_week.py: appends the inputs of each step to the file that TRAINED_WINDOWS names, with a
 * byte for each token. Several processes may share the file.
 */
public final class TrainedWindows implements DataTransformProvider {
  @Override
  public DataTransform create(Dataset data, OptionValues options) {
    return (batch, key, model, parameters) -> {
      int[] tokens = ((Batch.Tokens) batch).inputs();
      byte[] bytes = new byte[tokens.length];
      for (int i = 0; i < tokens.length; i++) {
        bytes[i] = (byte) tokens[i];
      }
      try (var file = new FileOutputStream(System.getenv("TRAINED_WINDOWS"), true)) {
        file.write(bytes);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    };
  }
}
