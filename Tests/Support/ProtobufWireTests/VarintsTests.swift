import ProtobufWire
import Testing

@Suite struct VarintsTests {
  @Test(
    "A varint has seven bits a byte, lowest first",
    arguments: [
      (0, [0]), (127, [0x7f]), (128, [0x80, 0x01]), (300, [0xac, 0x02]),
      (.max, [0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0x01]),
    ] as [(UInt64, [UInt8])])
  func writesAndReads(number: UInt64, encoded: [UInt8]) {
    var bytes: [UInt8] = []
    bytes.append(varint: number)
    #expect(bytes == encoded)
    var rest = (bytes + [7])[...]
    let read = rest.popVarint()
    #expect(read == number)
    #expect(rest == [7])
  }

  @Test("Incomplete and oversized numbers are refused and not consumed", arguments: [[], [0x80], [0xff, 0xff]])
  func refuses(bytes: [UInt8]) {
    for whole in [bytes, [UInt8](repeating: 0x80, count: 10) + bytes] {
      var rest = whole[...]
      let read = rest.popVarint()
      #expect(read == nil)
      #expect(rest == whole[...])
    }
  }
}
