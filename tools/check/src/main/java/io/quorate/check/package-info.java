/// `quorate check`: reads histories in EDN or JSON and checks them.
package io.quorate.check;
