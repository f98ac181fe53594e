package org.estafette.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.estafette.cli.process.Failures;
import org.estafette.kernel.VectorModule;
import org.estafette.notice.Require;

/**
 * Runs the usual commands on a tiny model, in the current folder. The build lists the classes that
 * this JVM loads, and the launcher makes its class archive from that list.
 *
 * <p>An ahead-of-time cache with method profiles (JEP 514, 515) is no alternative. JDK 25 cannot
 * write one for a program that loads the Vector API's module at run time, and with {@code
 * --add-modules} it gives up linking classes ahead of time (JEP 483), which saves more. The archive
 * is written at the first start, because it fits only one JDK.
 */
final class Rehearsal {
  private static final int TIMEOUT_MINUTES = 3;

  private Rehearsal() {}

  public static void main(String[] args) throws IOException {
    VectorModule.load();
    System.setProperty("estafette.log", "rehearsal.log");
    Files.writeString(Path.of("text.txt"), "The quick brown fox jumps.\n".repeat(200));
    Files.writeString(
        Path.of("chats.jsonl"), "{\"prompt\": \"A fox?\", \"completion\": \"Yes.\"}\n".repeat(40));
    int status = 0;
    try {
      CompletableFuture.runAsync(Rehearsal::commands).get(TIMEOUT_MINUTES, TimeUnit.MINUTES);
    } catch (Exception e) {
      System.err.println(Failures.PREFIX + "the rehearsal failed: " + e);
      status = 1;
    }
    System.exit(status);
  }

  private static void commands() {
    CompletableFuture<Void> train =
        start(
            "train --data text.txt --out run --tokens 2048 --workers 1 --device cpu --invite"
                + " --host 127.0.0.1 --port 0",
            "workers.await-nodes=3",
            "management.port=0",
            "model.gpt.layers=1",
            "model.gpt.heads=2",
            "model.gpt.width=32",
            "model.context=128",
            "model.batch=1",
            "evaluation.every=1",
            "evaluation.batches=1",
            "evaluation.sample=2");
    while (!Files.exists(Path.of("run/management.json")) && !train.isDone()) {
      train.copy().completeOnTimeout(null, 50, TimeUnit.MILLISECONDS).join();
    }
    start("status --run run").join();
    String node = "node --join file:run/invitation.txt --workers 1 --device cpu";
    CompletableFuture<Void> member =
        start(node + " --key member --route direct", "management.port=0");
    CompletableFuture<Void> guest = start(node + " --key guest --route tls");
    // The run would wait in vain for a node that has failed.
    CompletableFuture.anyOf(train, member, guest).join();
    CompletableFuture.allOf(train, member, guest).join();
    start("checkpoint export run/checkpoints base").join();
    start(
            "simulate --model base --data chats.jsonl --lora --out tuned --tokens 256 --workers 1",
            "model.batch=1",
            "evaluation.sample=0")
        .join();
    start("evaluate tuned --batches 1").join();
    start("generate tuned --chat --prompt Fox --tokens 2").join();
  }

  private static CompletableFuture<Void> start(String command, String... settings) {
    List<String> words = new ArrayList<>(List.of(command.split(" ")));
    for (String setting : settings) {
      words.addAll(List.of("--set", setting));
    }
    return CompletableFuture.runAsync(
        () -> {
          int status = Main.execute(words.toArray(String[]::new));
          Require.state(status == 0, "`%s` ended with status %s", command, status);
        },
        Thread.ofPlatform()::start);
  }
}
