#include "gdbmi/debuginfo/locations.h"

#include <dwarf.h>
#include <gtest/gtest.h>

#include <array>

namespace stopline::debuginfo {
namespace {

TEST(Locations, ShortAndLongFormsAgree) {
    std::array<Dwarf_Op, 4> all{
        {{DW_OP_reg3, 0, 0, 0}, {DW_OP_regx, 3, 0, 0}, {DW_OP_breg5, 16, 0, 0}, {DW_OP_bregx, 5, 16, 0}}};
    const LocationExpression location(all);
    EXPECT_TRUE(location.anchor(0).isRegister(3));
    EXPECT_EQ(location.anchor(1), location.anchor(0));
    EXPECT_EQ(location.anchor(2), (Anchor{Anchor::Kind::FromRegister, 16, 5}));
    EXPECT_EQ(location.anchor(3), location.anchor(2));
    EXPECT_EQ(location.anchor(4), Anchor());
    EXPECT_EQ(location.registers(), (std::vector{3U, 5U}));
}

TEST(Locations, TellsObjectsFromReferencesAndValues) {
    const Anchor slot{Anchor::Kind::FromFrameBase, 8};
    std::array<Dwarf_Op, 2> all{{{DW_OP_fbreg, 8, 0, 0}, {DW_OP_deref, 0, 0, 0}}};
    EXPECT_EQ(LocationExpression(std::span(all).first(1)).direct(), slot);
    EXPECT_EQ(LocationExpression(all).direct(), Anchor());
    EXPECT_EQ(LocationExpression(all).indirect(), slot);
    all[1].atom = DW_OP_stack_value;
    EXPECT_EQ(LocationExpression(all).indirect(), Anchor());
    EXPECT_TRUE(LocationExpression(all).computesValue());
}

TEST(Locations, MissingPartsGiveNoPlace) {
    EXPECT_TRUE(LocationExpression::at(std::nullopt, 0).empty());
    EXPECT_EQ(LocationExpression::anchorOf({DW_OP_addrx, 1, 0, 0}, nullptr), Anchor());
}

} // namespace
} // namespace stopline::debuginfo
