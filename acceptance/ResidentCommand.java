import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.util.Arrays;
import java.util.concurrent.Callable;
import org.estafette.actor.cli.CommandProvider;
import org.estafette.cli.Main;
import picocli.CommandLine.Command;

/**
 * Runs one command after another in this JVM, for resident.py. A line of input has, between tabs,
 * the files for standard output and standard error, and the arguments. The answer is the status.
 */
@Command(name = "resident")
public final class ResidentCommand implements CommandProvider, Callable<Integer> {
  @Override
  public String after() {
    return "classpath";
  }

  @Override
  public Integer call() throws IOException {
    PrintStream answers = System.out;
    BufferedReader requests = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    for (String line = requests.readLine(); line != null; line = requests.readLine()) {
      answers.println(run(line.split("\t", -1)));
    }
    return 0;
  }

  private static int run(String[] fields) throws IOException {
    try (PrintStream out = new PrintStream(fields[0], UTF_8);
        PrintStream err = new PrintStream(fields[1], UTF_8)) {
      System.setOut(out);
      System.setErr(err);
      return Main.commandLine().execute(Arrays.copyOfRange(fields, 2, fields.length));
    }
  }
}
