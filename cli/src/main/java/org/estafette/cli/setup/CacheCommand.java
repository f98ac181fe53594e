package org.estafette.cli.setup;

import com.fasterxml.jackson.core.JsonProcessingException;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.estafette.cache.Cache;
import org.estafette.cache.CacheEntry;
import org.estafette.cache.CacheKind;
import org.estafette.cache.UserCache;
import org.estafette.cli.process.ExitStatus;
import org.estafette.format.chat.VisibleText;
import org.estafette.notice.Notices;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.text.Json;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.ScopeType;

/** {@code estafette cache}: lists and cleans what this machine keeps between runs. */
@Command(
    name = "cache",
    description = "Lists and cleans what this machine keeps between runs.",
    mixinStandardHelpOptions = true,
    subcommands = CacheCommand.Clean.class,
    footer = {
      "",
      "Examples:",
      "  estafette cache",
      "  estafette cache --json",
      "  estafette cache clean",
    })
public final class CacheCommand implements Callable<Integer> {
  @Option(names = "--json", description = "Print the result as JSON.", scope = ScopeType.INHERIT)
  boolean json;

  @Override
  public Integer call() throws IOException {
    CacheListing listing = CacheListing.of(UserCache.get());
    print(listing, listing.lines(Instant.now()));
    return ExitStatus.OK.code();
  }

  private void print(Object result, List<String> lines) throws JsonProcessingException {
    if (json) {
      System.out.println(Json.LINES.writerWithDefaultPrettyPrinter().writeValueAsString(result));
    } else {
      lines.forEach(System.out::println);
    }
  }

  @Command(
      name = "clean",
      description =
          "Removes entries that no process uses. They are fetched or made again when needed.",
      mixinStandardHelpOptions = true,
      footer = {
        "",
        "Examples:",
        "  estafette cache clean",
        "  estafette cache clean fetched tokens",
      })
  static final class Clean implements Callable<Integer> {
    @ParentCommand CacheCommand parent = new CacheCommand();

    @Parameters(
        paramLabel = "NAME",
        description = "IDs or kinds, as `estafette cache` shows them. Default: all but the engine.")
    List<String> names = new ArrayList<>();

    @Override
    public Integer call() throws IOException {
      Cache cache = UserCache.get();
      checkNames(cache);
      List<Cache.Cleaned> results;
      try {
        results =
            cache.clean(
                entry -> names.isEmpty() ? entry.kind() != CacheKind.ENGINE : isNamed(entry),
                Notices.printer(System.err));
      } catch (IOException e) {
        throw new ConfigException(
            "cannot clean " + cache.folder() + ": " + UserCache.reason(e) + "; nothing was removed",
            e);
      }
      CacheListing.Cleaning cleaning = CacheListing.Cleaning.of(results);
      parent.print(cleaning, cleaning.lines());
      // What is in use is expected to stay, unless it was asked for by its ID.
      boolean refused =
          results.stream()
              .anyMatch(result ->
                  !result.failure().isEmpty()
                      || (!result.removed() && names.contains(result.listed().entry().id())));
      return (refused ? ExitStatus.REFUSED : ExitStatus.OK).code();
    }

    private boolean isNamed(CacheEntry entry) {
      return names.contains(entry.id()) || names.contains(entry.kind().toString());
    }

    private void checkNames(Cache cache) {
      List<String> kinds = Stream.of(CacheKind.values()).map(CacheKind::toString).toList();
      List<String> unknown = new ArrayList<>(names);
      unknown.removeAll(kinds);
      if (!unknown.isEmpty()) {
        cache.list().forEach(listed -> unknown.removeIf(listed.entry().id()::equals));
      }
      if (!unknown.isEmpty()) {
        throw ConfigException.formatted(
            "the cache has no %s (expected an ID that `estafette cache` lists, or one of the"
                + " kinds %s); nothing was removed",
            VisibleText.of(String.join(", ", unknown)), String.join(", ", kinds));
      }
    }
  }
}
