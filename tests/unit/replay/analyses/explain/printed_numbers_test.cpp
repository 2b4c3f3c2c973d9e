#include "replay/analyses/explain/results/printed_numbers.h"

#include <gtest/gtest.h>
#include <random>

namespace stopline::explain {

using namespace Qt::StringLiterals;

TEST(PrintedNumbers, AreFoundInTheSpellingsOfCAndFortran) {
    QStringList texts;
    for (const PrintedNumber& one : numbersIn(u"u2=-nan L-inf 1.5D-03, info 7s +Infinity nano (.5)"_s)) {
        texts << one.text;
    }
    EXPECT_EQ(texts.join(u' ').toStdString(), "-nan 1.5e-03 7 +infinity .5");
    EXPECT_EQ(numberAt(u"step 3: energy = 4.25"_s, u"3: energy"_s).value().text.toStdString(), "4.25");
    EXPECT_EQ(numberAt(u"step 3: energy = 4.25"_s, u"step 3"_s).value().text.toStdString(), "3");
}

TEST(PrintedNumbers, MayTouchEachOther) {
    const auto fields = [](const char* line) {
        QStringList texts;
        for (const PrintedNumber& one : fieldsIn(QString::fromLatin1(line))) {
            texts << one.text;
        }
        return texts.join(u' ').toStdString();
    };
    EXPECT_EQ(fields("12-5.0E-01-1.37E+001.50E+00"), "12 -5.0e-01 -1.37e+00 1.50e+00");
    EXPECT_EQ(fields("12.500137.250-100.125*******2.5"), "12.500 137.250 -100.125 ******* 2.5");
    EXPECT_EQ(fields("1.0+130-2.0-130"), "1.0e+130 -2.0e-130");
    EXPECT_EQ(fields(" 0,500; 1,370"), "0.500 1.370");
    EXPECT_EQ(fields("grid 1,2; 2027-01-02"), "1 2 2027");
}

TEST(PrintedNumbers, DoNotOverlapInRandomText) {
    const QString letters = u"019.+-edDnaif ="_s;
    std::mt19937 random(unsigned(letters.size()));
    for (int round = 0; round < 3000; ++round) {
        QString line;
        while (random() % 30 != 0) {
            line += letters[qsizetype(random()) % letters.size()];
        }
        qsizetype end = 0;
        for (const PrintedNumber& one : numbersIn(line)) {
            ASSERT_LE(std::exchange(end, one.end), one.begin) << qPrintable(line);
        }
    }
}

} // namespace stopline::explain
