import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.estafette.actor.cli.CommandProvider;
import org.estafette.format.answer.AnswerParser;
import org.estafette.format.answer.ParsedAnswer;
import org.estafette.format.answer.ToolSchemas;
import org.estafette.format.tokenizer.TokenizerFolder;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/**
 * For test_answers.py: prints a line for each folder of a tokenizer, with what the parser makes of
 * the pairs of a prompt and an answer in its answers.json.
 */
@Command(name = "parsed-answers")
public final class ParsedAnswers implements CommandProvider, Callable<Integer> {
  @Parameters List<Path> folders;

  @Override
  public String after() {
    return "classpath";
  }

  @Override
  public Integer call() throws IOException {
    ObjectMapper json = new ObjectMapper();
    for (Path folder : folders) {
      AnswerParser parser = new AnswerParser(TokenizerFolder.open(folder));
      List<Object> all = new ArrayList<>();
      for (int[][] pair :
          json.readValue(folder.resolve("answers.json").toFile(), int[][][].class)) {
        int[] written = parser.untilStop(pair[1]);
        ParsedAnswer answer = parser.parse(pair[0], written);
        Object calls =
            parser
                .calls()
                .map(format -> format.read(answer, new ToolSchemas(List.of())))
                .<Object>map(read -> read.broken() ? "broken" : read.calls())
                .orElse(List.of());
        all.add(
            Map.of(
                "length",
                written.length,
                "reasoning",
                answer.reasoning(),
                "result",
                answer.result(),
                "calls",
                calls));
      }
      System.out.println(json.writeValueAsString(all));
    }
    return 0;
  }
}
