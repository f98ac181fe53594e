package org.estafette.cli.manage;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.estafette.cli.process.ExitStatus;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.security.CertificateInfo;
import org.estafette.training.security.KeyFolder;
import org.estafette.training.security.KeyFolderGenerator;
import org.estafette.training.security.KeyInspection;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Creates and shows the keys of a cluster. */
@Command(
    name = "keys",
    description =
        "Creates and shows keys: TLS between nodes, authenticated tensors, and the password of the"
            + " management endpoints.",
    mixinStandardHelpOptions = true,
    subcommands = {KeysCommand.Create.class, KeysCommand.Add.class, KeysCommand.Show.class},
    synopsisSubcommandLabel = "COMMAND",
    footer = {
      "",
      "Examples:",
      "  estafette keys create --host 192.168.1.10",
      "  estafette train --keys keys",
      "  estafette keys add --host 192.168.1.11 --out keys-b    for another node",
      "  estafette keys show keys",
    })
public final class KeysCommand {
  /** Options of the commands that create keys. */
  abstract static class CreationOptions implements Callable<Integer> {
    @Option(
        names = "--host",
        paramLabel = "NAME_OR_IP",
        description = "A name or an address at which the node is reached; may be repeated.")
    List<String> hosts = new ArrayList<>();

    @Option(
        names = "--days",
        paramLabel = "N",
        description = "How long the node's certificate is valid. Default: ${DEFAULT-VALUE}.")
    int days = 365;

    @Option(names = "--force", description = "Replace existing keys.")
    boolean force;

    void check() {
      if (days < 1 || days > 36_500) {
        throw new ConfigException("--days " + days + " (expected 1 … 36500)");
      }
    }
  }

  @Command(
      name = "create",
      description = {
        "Creates a cluster's keys: ca.crt, tls.crt, tls.key, channel.key, management.password, and"
            + " ca/ca.key, which stays here.",
      },
      mixinStandardHelpOptions = true,
      footer = {
        "",
        "Examples:",
        "  estafette keys create",
        "  estafette keys create --host 192.168.1.10 --host trainer.local --out keys",
      })
  static final class Create extends CreationOptions {
    @Option(
        names = "--out",
        paramLabel = "DIR",
        description = "Output path. Default: ${DEFAULT-VALUE}.")
    Path out = Path.of("keys");

    @Override
    public Integer call() throws IOException {
      check();
      KeyFolderGenerator.create(out, hosts, days, force);
      print(KeyFolder.inspect(out));
      System.out.println();
      System.out.println("  train     estafette train --keys " + out);
      System.out.println(
          "  others    estafette keys add --keys "
              + out
              + " --host HOST, and copy its folder there");
      System.out.println("  keep      " + out.resolve("ca") + " on this machine only");
      return ExitStatus.OK.code();
    }
  }

  @Command(
      name = "add",
      description =
          "Creates the folder of another node of the same cluster, or renews a node's certificate.",
      mixinStandardHelpOptions = true,
      footer = {
        "",
        "Examples:",
        "  estafette keys add --host 192.168.1.11",
        "  estafette keys add --host 192.168.1.11 --out keys-b --force    renews it",
      })
  static final class Add extends CreationOptions {
    @Option(
        names = "--keys",
        paramLabel = "DIR",
        description = "The folder that `keys create` made. Default: ${DEFAULT-VALUE}.")
    Path keys = Path.of("keys");

    @Option(
        names = "--out",
        paramLabel = "DIR",
        description = "Output path. Default: the --keys folder's name plus the host.")
    @Nullable Path out;

    @Override
    public Integer call() throws IOException {
      check();
      if (hosts.isEmpty()) {
        throw new ConfigException("--host is missing (expected a name or an address of the node)");
      }
      Path folder = out;
      if (folder == null) {
        Path from = keys.toAbsolutePath().normalize();
        folder =
            keys.resolveSibling(
                from.getFileName() + "-" + hosts.getFirst().replaceAll("[^A-Za-z0-9.-]", "-"));
      }
      KeyFolderGenerator.add(keys, folder, hosts, days, force);
      print(KeyFolder.inspect(folder));
      return ExitStatus.OK.code();
    }
  }

  @Command(
      name = "show",
      description = "Shows the contents and problems of a key folder, without secrets.",
      mixinStandardHelpOptions = true,
      footer = {"", "Example:", "  estafette keys show keys"})
  static final class Show implements Callable<Integer> {
    @Parameters(arity = "0..1", paramLabel = "DIR", description = "Default: ${DEFAULT-VALUE}.")
    Path folder = Path.of("keys");

    @Override
    public Integer call() {
      KeyInspection found = KeyFolder.inspect(folder);
      print(found);
      return found.problems().isEmpty() ? ExitStatus.OK.code() : ExitStatus.UNEXPECTED.code();
    }
  }

  private static void print(KeyInspection found) {
    System.out.println(found.folder());
    for (CertificateInfo c : found.certificates()) {
      System.out.println("  " + c.file());
      System.out.println("    subject      " + c.subject());
      System.out.println("    issuer       " + c.issuer());
      if (!c.names().isEmpty()) {
        System.out.println("    names        " + String.join(", ", c.names()));
      }
      System.out.println("    valid        " + c.from() + " to " + c.until());
      System.out.println("    fingerprint  " + c.fingerprint());
    }
    if (!found.channelFingerprint().isEmpty()) {
      System.out.println("  channel.key    is " + found.channelFingerprint());
    }
    System.out.println(
        found.hasAuthority()
            ? "  ca/ca.key      is here: this folder can issue certificates for more nodes"
            : "  ca/ca.key      is not here");
    found.warnings().forEach(w -> System.out.println("  note  " + w));
    found.problems().forEach(p -> System.out.println("  BAD   " + p));
  }
}
