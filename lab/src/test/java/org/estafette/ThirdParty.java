package org.estafette;

import static java.util.Map.entry;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Element;
import org.w3c.dom.Node;
import org.xml.sax.SAXException;

/**
 * Writes THIRD-PARTY.txt from the jars of the runtime class path and their POMs: {@code dev/docs}.
 * A licence or native library that is not known here is an error, so that someone looks at it.
 */
final class ThirdParty {
  private static final String GCC = "GPL-3.0-or-later WITH GCC-exception-3.1";

  /** How POMs spell each licence. */
  private static final Map<String, String> SPDX =
      Map.ofEntries(
          entry("(The )?Apache\\D*2(\\.0)?", "Apache-2.0"),
          entry("(The )?MIT( License)?|Bouncy Castle Licence", "MIT"),
          entry("MIT-0", "MIT-0"),
          entry("BSD.2.Clause( License)?", "BSD-2-Clause"),
          entry("BSD.3.Clause( License)?", "BSD-3-Clause"),
          entry("Public Domain, per Creative Commons CC0", "CC0-1.0"),
          entry("EPL-2.0", "EPL-2.0"),
          entry("LGPL, version 2.1|LGPL-2.1-only", "LGPL-2.1-only"),
          entry(".*\\(GPL\\) version 2, or any later version", "GPL-2.0-or-later"),
          entry("GPLv2 with Classpath exception", "GPL-2.0-only WITH Classpath-exception-2.0"));

  /** Libraries whose POM is vague or outdated. The enforcer keeps later releases of Akka out. */
  private static final Map<String, String> CORRECTED =
      Map.of(
          "com\\.(typesafe|lightbend)\\.akka\\b.*", "Apache-2.0 (formerly BUSL-1.1; see NOTICE)",
          "com.github.oshi:oshi-core:3\\.4\\..*", "EPL-1.0",
          "com.thoughtworks.paranamer:.*", "BSD-3-Clause");

  /** What jars contain of other projects, by the path of an entry; empty for their own code. */
  private static final Map<String, String> INSIDE =
      Map.ofEntries(
          entry(".*/libgomp\\.so.*", "libgomp of GCC: " + GCC),
          entry(".*/libgfortran\\.so.*", "libgfortran of GCC: " + GCC),
          entry(".*/libgcc_s\\.so.*", "libgcc_s of GCC: " + GCC),
          entry(".*/libquadmath\\.so.*", "libquadmath of GCC: LGPL-2.1-or-later"),
          entry(".*/libopenblas\\.so.*", "OpenBLAS with LAPACK: BSD-3-Clause"),
          entry(
              ".*/libdnnl\\.so.*",
              "oneDNN: Apache-2.0 AND BSD-2-Clause AND BSD-3-Clause AND BSL-1.0 AND MIT"),
          entry(".*/libjnidispatch\\.so", "libffi: MIT"),
          entry(".*/liblz4-java\\.so", "LZ4 and xxHash: BSD-2-Clause"),
          entry(".*/libsnappyjava\\.so", "Snappy: BSD-3-Clause; Bitshuffle: MIT"),
          entry(".*/libzstd-jni.*\\.so", "Zstandard: BSD-3-Clause"),
          entry(
              ".*/libtokenizers\\.so",
              "Hugging Face's tokenizers: Apache-2.0; Oniguruma: BSD-2-Clause; Rust crates: each"
                  + " under its own licence"),
          entry(".*/lib(nd4jcpu|jni(nd4jcpu|javacpp|dnnl|openblas\\w*))\\.so", ""),
          entry(
              "(akka/protobufv3|org/nd4j/shade/protobuf|.*/shaded/com_google_protobuf\\w*)/.*",
              "Protocol Buffers: BSD-3-Clause"),
          entry("org/nd4j/shade/guava/.*", "Guava: Apache-2.0"),
          entry("org/nd4j/shade/jackson/.*", "Jackson: Apache-2.0"),
          entry("org/nd4j/shade/wstx/.*", "Woodstox: Apache-2.0"),
          entry("akka/http/shaded/com/twitter/.*", "Twitter's HPACK: Apache-2.0"),
          entry("org/yaml/snakeyaml/external/com/google/.*", "Google's GData escapers: Apache-2.0"),
          entry("okhttp3/.*/PublicSuffixDatabase\\.list", "the Public Suffix List: MPL-2.0"),
          entry("META-INF/FastDoubleParser-LICENSE", "FastDoubleParser: MIT"),
          entry("META-INF/Schubfach-LICENSE", "Schubfach: MIT"));

  /** From the jars of the other platforms, which are not on the class path. */
  private static final String ELSEWHERE =
      """

      The list above is that of linux-x86_64. The other platforms have the same libraries, without some
      of GCC's runtime, and with these files:

      macos-arm64, in org.bytedeco:dnnl
          libomp.dylib of LLVM: Apache-2.0 WITH LLVM-exception
      windows-x86_64, in org.bytedeco:javacpp
          concrt140.dll, msvcp140.dll, msvcp140_1.dll, vcomp140.dll, vcruntime140.dll and vcruntime140_1.dll
          of Visual C++: proprietary, under Microsoft's licence terms for Visual Studio (see NOTICE)
          ucrtbase.dll and api-ms-win-*.dll of the Universal C Runtime: proprietary, under Microsoft's
          licence terms for the Windows SDK (see NOTICE)
      windows-x86_64, in org.nd4j:nd4j-native and ai.djl.huggingface:tokenizers
          libgomp-1.dll, libgcc_s_seh-1.dll and libstdc++-6.dll of GCC: GPL-3.0-or-later WITH GCC-exception-3.1
          libwinpthread-1.dll of MinGW-w64: MIT AND BSD-3-Clause
      """;

  /** Entries that may be of another project. */
  private static final Pattern FOREIGN =
      Pattern.compile(
          "\\.so(\\.\\d+)*$|/shaded?/|/external/|^akka/protobufv3/|-LICENSE$|/publicsuffix/");

  private static final Pattern LINUX =
      Pattern.compile("(?i).*linux.(x86.64|amd64).*\\.so(\\.\\d+)*");

  private ThirdParty() {}

  /** Arguments: the file with the class path, and the file to write. */
  public static void main(String[] args) throws IOException {
    Files.writeString(Path.of(args[1]), text(Path.of(args[0])));
  }

  static String text(Path classpath) throws IOException {
    Map<String, String> licences = new TreeMap<>();
    Map<String, Set<String>> contents = new TreeMap<>();
    for (String entry : Files.readString(classpath).strip().split(File.pathSeparator, -1)) {
      Path jar = Path.of(entry);
      Pom pom = Pom.in(jar.getParent());
      licences.put(pom.coordinates(), licence(pom));
      contents.computeIfAbsent(pom.coordinates(), c -> new TreeSet<>()).addAll(inside(jar));
    }
    StringBuilder out =
        new StringBuilder(
            """
            Libraries that Estafette ships
            ==============================

            Generated by dev/docs from the runtime class path. Licences have their SPDX names, and OR
            is a choice. Indented lines say what a library contains of other projects. The
            folder licenses has the texts, under the name of the library or else of the licence.

            """);
    licences.forEach((library, licence) -> {
      out.append(library).append("  ").append(licence).append('\n');
      contents.get(library).forEach(part -> out.append("    ").append(part).append('\n'));
    });
    return out.append(ELSEWHERE).toString();
  }

  private static String licence(Pom pom) throws IOException {
    List<String> corrected = matches(CORRECTED, pom.coordinates());
    if (!corrected.isEmpty()) {
      return corrected.getFirst();
    }
    List<String> names = pom.licences();
    if (names.isEmpty() || names.stream().anyMatch(name -> matches(SPDX, name).isEmpty())) {
      throw unknown(pom.coordinates() + " has the licences " + names, "SPDX or CORRECTED");
    }
    return names.stream()
        .map(name -> matches(SPDX, name).getFirst())
        .collect(Collectors.joining(" OR "));
  }

  static Set<String> inside(Path jar) throws IOException {
    Set<String> parts = new TreeSet<>();
    try (ZipFile zip = new ZipFile(jar.toFile())) {
      // One class stands for its package.
      for (String name :
          zip.stream()
              .map(ZipEntry::getName)
              .map(name -> name.replaceFirst("[^/]+\\.class$", ""))
              .distinct()
              .filter(name -> FOREIGN.matcher(name).find())
              .toList()) {
        List<String> known = matches(INSIDE, name);
        if (known.isEmpty() && LINUX.matcher(name).matches()) {
          throw unknown(jar.getFileName() + " contains " + name, "INSIDE");
        }
        parts.addAll(known);
      }
    }
    parts.remove("");
    return parts;
  }

  private static List<String> matches(Map<String, String> table, String text) {
    return table.entrySet().stream()
        .filter(e -> text.matches("(?i)" + e.getKey()))
        .map(Map.Entry::getValue)
        .toList();
  }

  private static IllegalStateException unknown(String seen, String table) {
    return new IllegalStateException(
        seen
            + " (expected a known one): check that it may be shipped, and add it to "
            + table
            + " in ThirdParty.java");
  }

  /** A POM in Maven's local repository, whose folders are GROUP/ARTIFACT/VERSION. */
  private record Pom(Path folder, Element project) {
    static Pom in(Path folder) throws IOException {
      Path file =
          folder.resolve(folder.getParent().getFileName() + "-" + folder.getFileName() + ".pom");
      try {
        return new Pom(
            folder,
            DocumentBuilderFactory.newDefaultInstance()
                .newDocumentBuilder()
                .parse(file.toFile())
                .getDocumentElement());
      } catch (ParserConfigurationException | SAXException e) {
        throw new IOException(file + ": " + e.getMessage(), e);
      }
    }

    String group() {
      List<String> own = texts(project, "groupId");
      return own.isEmpty() ? parent("groupId") : own.getFirst();
    }

    String coordinates() {
      return group() + ":" + folder.getParent().getFileName() + ":" + folder.getFileName();
    }

    List<String> licences() throws IOException {
      List<String> own = texts(project, "licenses", "license", "name");
      if (!own.isEmpty() || texts(project, "parent").isEmpty()) {
        return own;
      }
      Path repository = folder.resolve("../".repeat(2 + group().split("\\.", -1).length));
      Path parent =
          Path.of(parent("groupId").replace('.', '/'), parent("artifactId"), parent("version"));
      return in(repository.resolve(parent).normalize()).licences();
    }

    private String parent(String field) {
      return texts(project, "parent", field).getFirst();
    }

    private static List<String> texts(Node from, String... path) {
      List<Node> nodes = List.of(from);
      for (String name : path) {
        List<Node> children = new ArrayList<>();
        for (Node node : nodes) {
          for (Node child = node.getFirstChild(); child != null; child = child.getNextSibling()) {
            if (child.getNodeName().equals(name)) {
              children.add(child);
            }
          }
        }
        nodes = children;
      }
      return nodes.stream().map(node -> node.getTextContent().strip()).toList();
    }
  }
}
