/// `quorate verify`: real clusters under faults, with clients whose histories are judged.
package io.quorate.verify;
