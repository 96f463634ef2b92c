package com.lmax.disruptor.dsl;

/** How many threads publish; every queue here takes any number. */
public enum ProducerType {
    SINGLE,
    MULTI
}
