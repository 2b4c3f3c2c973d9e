#include "gdbmi/mi/parsed_lines.h"

#include "gdbmi/mi/mi_parser.h"

#include <gtest/gtest.h>

namespace stopline::mi {
namespace {

TEST(ParsedLines, EqualRepliesShareTheirResultsAndKeepTheirTokens) {
    ParsedLines lines;
    const Record first = lines.parse(R"(7^done,value="1")");
    const Record second = lines.parse(R"(12^done,value="1")");
    EXPECT_EQ(&first["value"], &second["value"]);
    EXPECT_EQ(first.token, 7U);
    EXPECT_EQ(second.token, 12U);
    EXPECT_EQ(lines.parse(R"(^done,value="1")").token, std::nullopt);
    EXPECT_EQ(lines.parse(R"(7^done,value="2")")["value"].text(), "2");
}

TEST(ParsedLines, AKnownLineDoesNotHideAWrongToken) {
    ParsedLines lines;
    for (const std::string_view line : {R"(~"text")", R"(3~"text")", "1^done", "99999999999999999999^done",
                                        "1^dome", "22^dome", "(gdb) ", "4(gdb) ", "5*running", "6*running"}) {
        const Record shared = lines.parse(line);
        const Record own = parseLine(line);
        EXPECT_EQ(std::tie(shared.type, shared.token, shared.text, shared.error),
                  std::tie(own.type, own.token, own.text, own.error))
            << line;
    }
}

} // namespace
} // namespace stopline::mi
