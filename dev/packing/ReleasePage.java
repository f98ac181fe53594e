import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** What a release's page shows beside the archives and wheels: its notes and their checksums. */
record ReleasePage(String version, String notes) {
  /** Takes the notes from the changelog, whose first section must be that of the version. */
  static ReleasePage of(String version, Path changelog) throws IOException {
    if (!version.matches("\\d+\\.\\d+\\.\\d+")) {
      throw new ReleaseException(
          "the version is " + version + " (expected three numbers): set revision in pom.xml");
    }
    Matcher first =
        Pattern.compile("(?ms)^## (\\S+)[^\n]*(.*?)(?=^## |\\z)")
            .matcher(Files.readString(changelog));
    String found = first.find() ? first.group(1) : "missing";
    if (!found.equals(version)) {
      throw new ReleaseException(
          "the first section of "
              + changelog
              + " is "
              + found
              + " (expected "
              + version
              + "): write that section, or set revision in pom.xml");
    }
    // Relative links lead nowhere outside the repository.
    String notes = first.group(2).replaceAll("\\[([^\\[\\]]+)]\\((?!https?:)[^)]+\\)", "$1");
    return new ReleasePage(version, notes.strip() + "\n");
  }

  /** The checksums cover all of this version in the folder, also what other machines packed. */
  void writeTo(Path folder) throws IOException {
    String ours = ".*estafette-" + Pattern.quote(version) + "(-.*)?\\.(tar\\.gz|zip|whl)";
    StringBuilder sums = new StringBuilder();
    try (Stream<Path> files = Files.list(folder)) {
      for (Path file : files.sorted().toList()) {
        if (file.getFileName().toString().matches(ours)) {
          sums.append(sha256(file)).append("  ").append(file.getFileName()).append('\n');
        }
      }
    }
    System.out.println(Files.writeString(folder.resolve("SHA256SUMS"), sums));
    System.out.println(Files.writeString(folder.resolve("RELEASE-NOTES.md"), notes));
  }

  private static String sha256(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      MessageDigest digest = MessageDigest.getInstance("SHA-256");
      new DigestInputStream(in, digest).transferTo(OutputStream.nullOutputStream());
      return HexFormat.of().formatHex(digest.digest());
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }
}
