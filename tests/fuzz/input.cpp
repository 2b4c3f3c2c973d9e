#include "gdbmi/source/input_text.h"

#include <cstdint>
#include <cstdlib>

using namespace stopline::source;

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    const auto require = [](bool holds) {
        if (!holds) {
            std::abort();
        }
    };
    const std::string_view text(reinterpret_cast<const char*>(data), size);
    std::string joined;
    for (const std::string_view line : inputLines(text)) {
        joined += line;
        require(isPlainText(tidyLine(line)) && inputWords(line) == inputWords(tidyLine(line)));
        for (const std::string_view key : inputKeys(line)) {
            require(!key.empty() && line.substr(std::size_t(key.data() - line.data())).starts_with(key));
        }
    }
    require(joined == text);
    for (const InputNumber& number : inputNumbers(text)) {
        const std::string nudged = nudgedNumber(number.text);
        require(text.substr(number.offset).starts_with(number.text));
        require(nudged.size() == number.text.size() && nudged != number.text);
        require(nudged.starts_with('-') || valueOfNumber(nudged) >= 0);
    }
    return 0;
}
