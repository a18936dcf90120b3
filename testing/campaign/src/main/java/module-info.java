/// The program behind `.ci/campaign`.
@org.jspecify.annotations.NullMarked
module io.quorate.campaign {
  requires static org.jspecify;
  requires java.xml;
}
