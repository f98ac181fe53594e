package org.estafette.actor.cli;

/**
 * Kept for scripts that start a JVM without the launcher.
 *
 * @deprecated use {@link org.estafette.cli.Main}
 */
@Deprecated
public final class Main {
  private Main() {}

  /** Runs the command line. */
  public static void main(String[] args) {
    org.estafette.cli.Main.main(args);
  }
}
