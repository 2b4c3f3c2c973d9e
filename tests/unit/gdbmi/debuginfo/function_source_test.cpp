#include "gdbmi/debuginfo/function_source.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <random>

namespace stopline::debuginfo {
namespace {

std::optional<FunctionText> definitionOf(std::string_view text, std::string_view name, int column = 0) {
    return FunctionSource(text).functionAt(1, column, name);
}

bool definesAccessor(std::string_view text, std::string_view name) {
    const auto function = definitionOf(text, name);
    return function && function->isAccessor();
}

TEST(FunctionSource, AccessorsOnlyHandValuesOn) {
    EXPECT_TRUE(definesAccessor("Real& e(Index i) { return m_e[i] ; }", "e"));
    EXPECT_TRUE(definesAccessor("T operator()(int i, int j) const { assert(i < n); return p[i * n + j]; }",
                                "operator()"));
    EXPECT_TRUE(definesAccessor("P& operator=(const P& o) { if (this != &o) { a = o.a; } return *this; }",
                                "operator="));
    EXPECT_TRUE(definesAccessor("P& operator+=(const P& o) { a += o.a; return *this; }", "operator+="));
    EXPECT_TRUE(definesAccessor("P(double x, double y) : a(x), b{y} {}", "P"));
    EXPECT_TRUE(definesAccessor("void set(int i, double v) { cells[i].mass = v; }", "set"));
}

TEST(FunctionSource, OtherFunctionsHaveTheirOwnStatements) {
    EXPECT_FALSE(definesAccessor("double norm() const { return a * a; }", "norm"));
    EXPECT_FALSE(definesAccessor("Grid(int n) : dx(1.0 / n) {}", "Grid"));
    EXPECT_FALSE(definesAccessor("void wrap() { u[0] = u[n]; }", "wrap"));
    EXPECT_FALSE(definesAccessor("void add(double v) { sum += v; }", "add"));
    EXPECT_FALSE(definesAccessor("void operator()(int i) const { to[i] = i; }", "operator()"));
    EXPECT_FALSE(definesAccessor("void fill(double v) { for (double& x : all) x = v; }", "fill"));
    EXPECT_FALSE(definesAccessor("double get() { return lookUp(key); }", "get"));
}

TEST(FunctionSource, GivesParametersAndTheReturnedExpression) {
    const auto function =
        definitionOf("T at(const std::pair<int, int>& p, unsigned long, std::size_t n = 1e-3)\n"
                     "const { // return 0;\n return /* ; */ d[p.first]; }",
                     "at<double>");
    ASSERT_TRUE(function);
    EXPECT_EQ(function->parameters, (FunctionText::Tokens{"p", "", "n"}));
    EXPECT_EQ(function->returned(), (FunctionText::Tokens{"d", "[", "p", ".", "first", "]"}));
    EXPECT_EQ(function->lastLine, 3);
}

TEST(FunctionSource, GivesTheDefaultArgumentsOfADeclaration) {
    const FunctionSource source("T at(Pair<int, int> p, int j = f(1, 2), int k = 0) const = delete;");
    EXPECT_EQ(source.defaultsAt(1, 0, "at"),
              (std::vector<FunctionText::Tokens>{{"f", "(", "1", ",", "2", ")"}, {"0"}}));
    EXPECT_TRUE(FunctionSource("T at(int j = 1").defaultsAt(1, 0, "at").empty());
}

TEST(FunctionSource, RefusesWhatIsUncertain) {
    EXPECT_FALSE(definitionOf("int f(); int g() { return 1; }", "f"));
    EXPECT_FALSE(definitionOf("int f() {\n#ifdef A\n return 1;\n#endif\n}", "f"));
    constexpr std::string_view kTwo = "int f() { return a; } int f(int) { return b; }";
    EXPECT_FALSE(definitionOf(kTwo, "f"));
    EXPECT_EQ(definitionOf(kTwo, "f", 27).value_or(FunctionText()).returned(), FunctionText::Tokens{"b"});
}

TEST(FunctionSource, SurvivesMutations) {
    constexpr std::string_view kNoise = "(){}[]<>;:,=*/#\"'\\\n e1.";
    std::mt19937 chance(1); // NOLINT(bugprone-random-generator-seed): repeatable
    for (int round = 0; round < 3000; ++round) {
        std::string text = "P(const P& o, int n = 2) : a(o.a), b{n} { assert(n); if (this != &o) c[n] = o.c; "
                           "/* x */ return; }";
        for (auto changes = chance() % 6; changes > 0; --changes) {
            text[chance() % text.size()] = kNoise[chance() % kNoise.size()];
        }
        text.resize(text.size() - (round % 4 == 0 ? chance() % text.size() : 0));
        EXPECT_LE(std::ssize(FunctionSource(text).defaultsAt(1, 0, "P")), std::ranges::count(text, '='));
        if (const auto function = definitionOf(text, "P"); function && function->isAccessor()) {
            EXPECT_LE(function->lastLine, 1 + std::ranges::count(text, '\n'));
            EXPECT_LT(function->returned().size(), text.size());
        }
    }
}

} // namespace
} // namespace stopline::debuginfo
