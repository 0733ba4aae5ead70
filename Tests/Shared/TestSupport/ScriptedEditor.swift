import Foundation

/// An editor that applies a sed script to its file. `sed -i` won't do, because GNU and BSD sed disagree about its syntax.
public enum ScriptedEditor {
  private static let folder = TemporaryFolder.lasting("etch-editors")

  /// The editor for the examples of `edit`.
  public static let forExamples = command(sed: "s/8080/8081/")

  /// Returns a value for VISUAL.
  public static func command(sed script: String) -> String {
    let name = UUID().uuidString
    let editor = #"sed -f "$0.sed" "$1" >"$0.$$" && cat "$0.$$" >"$1""#
    do {
      try folder.write(script + "\n", to: name + ".sed")
      return "sh \(try folder.write(editor, to: name))"
    } catch {
      fatalError("cannot write an editor to \(folder.path): \(error)")
    }
  }
}
