#include "replay/seeker/mechanisms/expression/flow_graph.h"
#include "replay/seeker/mechanisms/expression/number.h"
#include "replay/seeker/mechanisms/expression/syntax.h"
#include "replay/seeker/mechanisms/expression/thread_view.h"

#include <gtest/gtest.h>

#include <cmath>
#include <random>

namespace stopline::expression {
namespace {

using namespace std::string_literals;

std::string nodeLabel(const Syntax& syntax) {
    switch (syntax.kind) {
    case Syntax::Kind::Integer:
        return std::to_string(syntax.integer);
    case Syntax::Kind::Real:
        return std::to_string(syntax.real);
    case Syntax::Kind::Index:
        return "[]";
    case Syntax::Kind::Call:
        return "call";
    default:
        return (syntax.kind == Syntax::Kind::Member ? "." : "") + syntax.text;
    }
}

std::string prefixForm(const Syntax& syntax) {
    std::string text = nodeLabel(syntax);
    for (const Syntax& operand : syntax.operands) {
        text += ' ' + prefixForm(operand);
    }
    return syntax.operands.empty() ? text : '(' + text + ')';
}

TEST(ExpressionSyntax, FollowsThePrecedenceOfC) {
    EXPECT_EQ(prefixForm(parse("a - b - c * -d % 2", false)), "(- (- a b) (% (* c (- d)) 2))");
    EXPECT_EQ(prefixForm(parse("!a == b < c || d && e", false)), "(|| (== (! a) (< b c)) (&& d e))");
    EXPECT_EQ(prefixForm(parse("*p->next[i+1].X", false)), "(* (.X ([] (.next p) (+ i 1))))");
    EXPECT_EQ(prefixForm(parse("std::abs(v.at(2))>.5e1", false)),
              "(> (call std::abs (call (.at v) 2)) 5.000000)");
}

TEST(ExpressionSyntax, FollowsThePrecedenceOfFortran) {
    EXPECT_EQ(prefixForm(parse("-A**2**b*3", true)), "(* (- (** a (** 2 b))) 3)");
    EXPECT_EQ(prefixForm(parse(".NOT. p%u(i,1) /= 1.d0 .and. 1.eq.n", true)),
              "(&& (! (!= (call (.u p) i 1) 1.000000)) (== 1 n))");
}

TEST(ExpressionSyntax, ReadsScopesAndRanges) {
    EXPECT_EQ(prefixForm(parse("::a::b + c", false)), "(+ ::a::b c)");
    EXPECT_EQ(prefixForm(parse("M::u(1:m::n:3, i::2)", true)), "(call m::u (: 1 m::n 3) (: i  2))");
}

TEST(ExpressionSyntax, LeavesOtherSyntaxToGdb) {
    for (const char* text : {"", "a = 1", "a++", "--a", "a << 2", "a & 1", "(double) a", "010", "0x10",
                             "1.5f", "a::", "a ? b : c", "f(a b)", "a[1", "99999999999999999999", "$rax"}) {
        EXPECT_THROW(std::ignore = parse(text, false), Unsupported) << text;
    }
}

TEST(ExpressionSyntax, SurvivesRandomText) {
    const std::vector<std::string> tokens{"a", "1", ".",  "e",     "d",    "+",    "-", "*",
                                          "/", "%", "(",  ")",     "[",    "]",    ",", " ",
                                          "<", "=", "->", ".not.", ".eq.", "\xff", "!", "\0"s};
    std::mt19937 random(1); // NOLINT(bugprone-random-generator-seed): a failure must repeat
    int accepted = 0;
    for (int round = 0; round < 20'000; ++round) {
        std::string text;
        for (std::size_t count = 1 + random() % 8; count > 0; --count) {
            text += tokens[random() % tokens.size()];
        }
        try {
            accepted += prefixForm(parse(text, round % 2 == 0)).empty() ? 0 : 1;
        } catch (const Unsupported&) {
            continue;
        }
    }
    EXPECT_GT(accepted, 500);
    EXPECT_THROW(std::ignore = parse(std::string(100'000, '('), false), Unsupported);
}

TEST(ExpressionNumbers, ComputeAsCDoes) {
    using Kind = NumberType::Kind;
    const auto integer = [](std::int64_t value) { return Number::ofInteger(value, {Kind::Signed, 4}); };
    const Number zero = Number::ofInteger(0, {Kind::Unsigned, 4});
    EXPECT_EQ(apply("/", integer(-7), integer(2)).integer, -3);
    EXPECT_EQ(apply("%", integer(-7), integer(2)).integer, -1);
    EXPECT_EQ(apply("-", zero, integer(1)).integer, 4294967295);
    EXPECT_FALSE(apply("<", integer(-1), zero).isTrue());
    EXPECT_EQ(apply("/", Number::ofInteger(INT64_MIN), integer(-1)).integer, INT64_MIN);
    EXPECT_EQ(apply("**", integer(-3), integer(3)).integer, -27);
    EXPECT_EQ(apply("/", Number::ofReal(1, 4), integer(3)).real, 1.0F / 3);
    EXPECT_THROW(std::ignore = apply("/", integer(1), integer(0)), NoValue);
    for (const std::string_view comparison : {"==", "<", "<=", ">", ">=", "!="}) {
        EXPECT_EQ(apply(comparison, Number::ofReal(NAN), Number::ofReal(NAN)).isTrue(), comparison == "!=");
    }
}

using Addresses = std::vector<std::uint64_t>;

TEST(FlowGraph, PicksTheFirstAddressInTheLoop) {
    // 0: inc eax    2: inc ebx    4: inc ecx    6: jne 2    8: inc edx    a: ret
    const FlowGraph graph({{0, "\xff\xc0\xff\xc3\xff\xc1\x75\xfa\xff\xc2\xc3"s}}, 0);
    EXPECT_EQ(graph.entriesAmong({0, 2, 4, 8}), Addresses{2});
    EXPECT_EQ(graph.entriesAmong({0, 8}), Addresses{0});
    EXPECT_TRUE(graph.hasInnerLoopNear(8));
    EXPECT_FALSE(graph.hasInnerLoopNear(4));
}

TEST(FlowGraph, KeepsBothVersionsOfALoop) {
    // 0: je 7    2: inc eax    4: jne 2    6: ret    7: inc eax    9: jne 7    b: ret
    const FlowGraph graph({{0, "\x74\x05\xff\xc0\x75\xfc\xc3\xff\xc0\x75\xfc\xc3"s}}, 0);
    EXPECT_EQ(graph.entriesAmong({2, 4, 7, 9}), (Addresses{2, 7}));
}

} // namespace
} // namespace stopline::expression
