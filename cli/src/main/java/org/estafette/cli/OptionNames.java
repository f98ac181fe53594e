package org.estafette.cli;

import static java.util.Map.entry;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.estafette.cli.options.ProvidedOptions;
import org.estafette.cli.train.HyperparameterOptions;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.key.Extensions;
import org.estafette.training.feed.DataExtension;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/**
 * Puts the options that a user has typed into a message. The code that checks a value knows only
 * its key.
 */
final class OptionNames {
  /** The options that give their value to a key. */
  private static final Map<String, String> KEYS =
      Map.ofEntries(
          entry("--base-format", "model.base"),
          entry("--batch", HyperparameterOptions.BATCH),
          entry("--chat-template", "data.chat-template"),
          entry("--context", HyperparameterOptions.CONTEXT),
          entry("--data", "data.path"),
          entry("--device", "device"),
          entry("--engine", "engine"),
          entry("--epochs", "epochs"),
          entry("--faults", "faults.plan"),
          entry("--field", "data.field"),
          entry("--fields", "data.fields"),
          entry("--group", "rewards.group"),
          entry("--host", "cluster.host"),
          entry("--keys", "security.keys"),
          entry("--open", "security.open"),
          entry("--members", "gateway.members"),
          entry("--loss", "loss.kind"),
          entry("--lr", HyperparameterOptions.RATE),
          entry("--memory", "compute.memory"),
          entry("--port", "cluster.port"),
          entry("--rank", HyperparameterOptions.RANK),
          entry("--reward", "rewards.scores"),
          entry("--reward-weights", "rewards.weights"),
          entry("--score", "evaluation.score"),
          entry("--seed", "seed"),
          entry("--temperature", "rewards.temperature"),
          entry("--threads", "compute.threads"),
          entry("--tokenizer", "data.tokenizer"),
          entry("--tokens", "tokens"),
          entry("--validation", "data.validation"),
          entry("--workers", "workers.count"));

  private OptionNames() {}

  static String in(String message, ParseResult typed) {
    OptionSpec set = typed.matchedOption("--set");
    List<String> keys =
        set == null
            ? List.of()
            : set.originalStringValues().stream()
                .map(pair -> ConfigReader.shortName(pair.split("=", 2)[0].strip()))
                .toList();
    // Nobody types the kind of data that --data implies.
    String implied =
        Stream.concat(
                Stream.of("text"),
                Extensions.all(DataExtension.class).stream().map(DataExtension::kind))
            .collect(Collectors.joining("|", "^estafette\\.data\\.kind = (", "): "));
    String text = keys.contains("data.kind") ? message : message.replaceFirst(implied, "");
    Map<String, String> keyOfOption = new HashMap<>(KEYS);
    ProvidedOptions.of(typed.commandSpec())
        .forEach(provider -> keyOfOption.putAll(provider.keys()));
    for (OptionSpec option : typed.matchedOptionsSet()) {
      String key = keyOfOption.get(option.longestName());
      if (key != null && !keys.contains(key)) {
        text = replaced(text, key, option);
      }
    }
    return text;
  }

  private static String replaced(String message, String key, OptionSpec option) {
    String name = option.longestName();
    String given = name + " " + String.join(" " + name + " ", option.originalStringValues());
    String quoted = Pattern.quote(key);
    // Not within a path, a longer key, a quotation or a command to type.
    String word = "(?<![^\\s(])(?<!--set |--range )(?:estafette\\.)?" + quoted;
    String text =
        message.replaceAll(
            word + " = .* \\(" + name + "\\); expected (.*)",
            Matcher.quoteReplacement(given) + " (expected $1)");
    // A key such as "tokens" is an ordinary word too, as in "the data's tokens = 7".
    return key.contains(".")
        ? text.replaceAll(word + " ?= ?", name + " ").replaceAll(word + "(?![\\w/-]|\\.\\w)", name)
        : text.replace("estafette." + key + ": " + key + "=", name + " ")
            .replace("estafette." + key + ":", name + ":")
            .replaceAll("(?<!'s )" + word + " = ", name + " ");
  }
}
